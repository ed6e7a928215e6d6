// Measures how long after the heal each key took to converge for good. It uses the polls of the replicas or, in a
// history without polls, the reads.
#pragma once

#include "checkers/input.h"

namespace checkers {

struct ConvergenceTimes {
  std::string seen_by;         // "polls" or "reads"; empty if there were neither
  std::vector<int64_t> nanos;  // one time per key that differed after the heal and then converged
  int64_t never = 0;           // keys that still differed when last looked at
};

// Uses the polls and reads from `heal` to `until`.
// - With polls, a key converged at the first poll after the last one that lists it. A poll lists at most 1,000 keys;
//   others are not measured.
// - With reads, a key converged at the last read that differs from its final value. Keys written after the heal are
//   left out.
ConvergenceTimes convergence_times(const CheckerInput& input, Nanos heal, Nanos until);

// Returns {"seen by", "keys", "never", "p50", "p95", "p99", "max"}, with times in nanoseconds. Null if `seen_by` is
// empty.
Value to_value(ConvergenceTimes times);

}  // namespace checkers
