// Finds on which node and when each increment of a counter was applied. Increments without a unique id cannot be looked
// up in the nodes' logs, which show only how the totals changed. They are matched to those changes by amount, node and
// time.
#pragma once

#include <vector>

#include "checkers/operations.h"
#include "harness/dynamo/story/replica_life.h"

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

// The sum of a counter does not show which increment it lacks. Returns the latest one that was acknowledged before
// `read` began, and that none of the nodes that answered `read` had when it ended; null if there is none.
const checkers::Operation* increment_missed_by(const checkers::Operation& read, const KeyLife& life,
                                               const std::vector<const checkers::Operation*>& writes);

}  // namespace harness
