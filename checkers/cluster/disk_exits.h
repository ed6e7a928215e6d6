// Tells whether a node's exit was caused by a disk fault or was a real crash. A node is right to exit if its disk
// fails, is full or is damaged.
#pragma once

#include "checkers/input.h"

namespace checkers {

// True if the node's disk was failing or full at the exit or shortly before, or if it was ever restarted on
// damaged files. That includes those after a power cut that the store does not promise to survive.
bool is_explained_by_disk(const NodeExit& exit, const CheckerInput& input);

}  // namespace checkers
