// A node that ends because its disk fails, is full or is damaged has not crashed: stopping is the safe thing to do.
#pragma once

#include <vector>

#include "checkers/history.h"

namespace checkers {

// Was the node's disk failing or full at the exit or shortly before, or had its files been damaged at any earlier time?
// `faults` are the records of the nemesis, in order.
bool is_explained_by_disk(const NodeExit& exit, const std::vector<const Event*>& faults);

}  // namespace checkers
