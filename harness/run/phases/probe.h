// After the last fault, checks that every node serves writes and reads of any key. The clients' operations cannot show
// this: nodes may refuse requests during faults, and the final reads do not test writes.
#pragma once

#include <functional>

#include "harness/run/base/environment.h"
#include "harness/run/base/recorder.h"
#include "harness/run/base/roster.h"
#include "harness/systems/system.h"

namespace harness {

// Runs the event loop until every active node has answered or run out of tries, or until `stop` returns true. Adds one
// record per node to the history.
void probe_nodes(const Environment& environment, const System& system, const Roster& roster, Recorder& recorder,
                 const std::function<bool()>& stop);

}  // namespace harness
