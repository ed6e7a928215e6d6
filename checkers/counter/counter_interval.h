// Checks the reads of a counter that is assumed to be linearizable, as in imported histories. The weaker promises of
// the harness's own runs are in counter.cc and quorum/quorum_counter.cc.
//
// There are three tests, each stricter than the one before:
// - interval: a read lies between the acknowledged sum plus all possible decrements, and that sum plus all possible
//   increments. This is Jepsen's rule, extended to decrements.
// - exact: a read is the acknowledged sum plus some subset of the concurrent adds. With only +5 open, 3 is wrong. The
//   test is skipped if there are too many subsets.
// - monotone: without decrements, a read is at least an earlier read plus all increments wholly between the two.
#pragma once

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

}  // namespace checkers
