// Checks the reads of a counter that is assumed to be linearizable, as in imported histories. The weaker guarantees of
// the harness's own runs are checked in counter.cc and quorum_reads/quorum_counter.cc.
//
// Let S be the sum of the adds acknowledged before a read began. There are three tests, each stricter than the last:
// - interval: the read is at least S plus all concurrent decrements, and at most S plus all concurrent increments.
//   This is Jepsen's rule, extended to decrements.
// - exact: the read is S plus some subset of the concurrent adds. For example, if the only one is +5, S + 3 is wrong.
//   The test is skipped if there are too many subsets.
// - monotone: without decrements, the read is at least an earlier read plus all increments wholly between the two.
#pragma once

#include <optional>

#include "checkers/counter/counter_history.h"
#include "checkers/explain.h"

namespace checkers {

struct CounterReadsJudged {
  int64_t by_interval = 0;
  int64_t exactly = 0;
  int64_t against_an_earlier_one = 0;
};

// Takes O(n log n) for a key with n operations. Final reads are not checked here, but in counter.cc.
void check_counter_reads(const CounterHistory& counter, Findings& findings, CounterReadsJudged& judged);

// Tells a stale read from a lasting error. It sweeps the history when it is first asked.
class Corrections {
 public:
  explicit Corrections(const CounterHistory& counter) : counter_(counter) {}
  // A step of a proof about a read that began after `read`, and fits all acknowledged adds. Empty if there is none.
  Text of(const Operation& read);

 private:
  const CounterHistory& counter_;
  std::optional<const Operation*> last_correct_;  // may be null
};

}  // namespace checkers
