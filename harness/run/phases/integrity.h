// Runs the store's own check of each node's data, and records the outcome as an assertion
// (checkers/cluster/assertions.h).
#pragma once

#include "harness/run/context.h"

namespace harness {

// Does nothing unless the store has such a check. It may leave the nodes stopped, so it is the last step of a run.
void check_integrity(RunContext& run);

}  // namespace harness
