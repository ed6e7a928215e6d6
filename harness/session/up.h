// `harness up`: starts a cluster of real processes, like the cluster of a run, for somebody to play with.
#pragma once

#include <string>
#include <tl/expected.hpp>

#include "harness/report/terminal.h"
#include "harness/session/run.h"
#include "harness/settings/settings.h"
#include "harness/systems/system.h"

namespace harness {

// How many extra hosts there are for adding nodes, beyond the hosts that the settings ask for.
inline constexpr int kSpareHosts = 3;

// Runs until ctrl-C, and leaves nothing behind. `listen` is the address of the dashboard. With `with_load` the clients
// start at once, else by a button. The calling process must have one thread, and Signals must be installed.
tl::expected<void, RunError> up(RunSettings settings, const System& system, const std::string& listen, bool with_load,
                                Terminal& terminal);

}  // namespace harness
