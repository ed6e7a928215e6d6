// Generates histories for `bin/bench checkers`, by simulating a linearizable register. Every client always has an
// operation open.
#pragma once

#include <cstdint>

#include "checkers/history.h"
#include "checkers/linear/linearizability.h"

namespace harness {

struct BenchShape {
  uint32_t operations = 1000;
  uint32_t keys = 1;
  uint32_t clients = 10;  // how many clients use each key
  uint32_t values = 0;    // how many different values there are; 0: every write has its own
  bool cas = false;       // true: a third each of reads, writes and compare-and-sets; false: half reads, half writes
  uint32_t crashed_percent = 0;
  bool stale_read = false;  // plant one stale read late in the history
  uint64_t seed = 1;
};

checkers::linear::History bench_history(const BenchShape& shape);

// Makes a history of a strictly serializable store of lists, of the kind that `bin/bench transactions` uses.
checkers::History list_append_history(int64_t transactions);

}  // namespace harness
