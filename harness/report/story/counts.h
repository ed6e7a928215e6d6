// Where and when the increments of a counter were counted. Without an identity an increment leaves no mark but in its
// coordinator's own total, and one that is sent again counts again: so it is known by its amount, its way and its time.
#pragma once

#include <vector>

#include "checkers/operations.h"
#include "harness/report/story/replica_life.h"

namespace harness {

struct Count {
  const Change* change = nullptr;
  int64_t amount = 0;
  int64_t sum = 0;                             // of that node's copy, afterwards
  const checkers::Operation* write = nullptr;  // null: none fits
};

// In order of time. `writes`: all of the key, in order of invocation.
std::vector<Count> counts_of(const KeyLife& life, const std::vector<const checkers::Operation*>& writes);

}  // namespace harness
