// Measures how stale a register is by delta-atomicity (Golab, Li, Shah, "Analyzing consistency properties for fun and
// profit", PODC 2011). A history is delta-atomic if it becomes linearizable when every read is taken to begin delta
// earlier.
//
// A larger delta allows more orders, so the least delta of a key is found by bisection, with one linearizability check
// per step. All times must come from one clock; where they run backwards, the previous time is used.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "checkers/linear/from_operations.h"

namespace checkers {

struct Delta {
  int32_t key = 0;
  bool decided = true;  // false if a search for a linearization ran out of its budget
  // The smallest delta that makes the key linearizable. Empty if `decided` is false, or if no delta is enough, as when
  // a read shows a value that nobody had written yet.
  std::optional<Nanos> least;
};

// Returns, for each of the sorted `keys`, the smallest delta that makes the key linearizable. A key takes up to 64
// linearizability checks, each O(n) if values are unique. Keys are judged in parallel through CheckOptions::run.
std::vector<Delta> least_deltas(const linear::Translation& translation, const std::vector<int32_t>& keys,
                                const CheckerInput& input);

}  // namespace checkers
