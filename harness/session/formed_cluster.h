// The data folders of a simulated cluster that has started for the first time, and was then shut down. A run that
// begins from them saves what the first start costs, such as PostgreSQL's initdb. They depend only on the store and its
// size, so a replay on another machine makes the same ones.
#pragma once

#include <expected>

#include "harness/session/run_error.h"
#include "harness/session/testbeds/testbed.h"
#include "harness/settings/settings.h"

namespace harness {

// Fills the folders of a testbed of servers whose nodes have not started. The first call for a store forms the cluster.
// Its data then stays in memory, also for the forked copies of this process.
std::expected<void, RunError> begin_formed(Testbed& testbed, const RunSettings& settings, const System& system);

}  // namespace harness
