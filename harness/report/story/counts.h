// Finds where and when the increments of a counter were counted. An increment without an identity shows only as a step
// in its coordinator's total. So steps are matched to increments by their amount, their nodes and their time.
#pragma once

#include <vector>

#include "checkers/operations.h"
#include "harness/report/story/replica_life.h"

namespace harness {

struct Count {
  const Change* change = nullptr;
  int64_t amount = 0;
  int64_t sum = 0;                             // the counter's value at the node after the change
  const checkers::Operation* write = nullptr;  // the increment that caused the change; null if none matches
};

// The steps by which a counter's value changed, in order of time. `writes` are all writes to the key, in order of
// invocation.
std::vector<Count> counts_of(const KeyLife& life, const std::vector<const checkers::Operation*>& writes);

}  // namespace harness
