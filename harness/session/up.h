// `harness up`: a cluster of real processes, as a run has it, for somebody to play with.
#pragma once

#include <string>
#include <tl/expected.hpp>

#include "harness/report/terminal.h"
#include "harness/session/run.h"
#include "harness/settings/settings.h"
#include "harness/systems/system.h"

namespace harness {

// Hosts on which nodes can be added, beyond those of the settings.
inline constexpr int kSpareHosts = 3;

// Runs until ctrl-C, and leaves nothing behind. `listen` is the address of the dashboard. With `with_load` the clients
// start at once, else by a button. The calling process must have one thread, and Signals must be installed.
tl::expected<void, RunError> up(RunSettings settings, const System& system, const std::string& listen, bool with_load,
                                Terminal& terminal);

}  // namespace harness
