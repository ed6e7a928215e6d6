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

// Until ctrl-C; then nothing of it is left. `listen`: where its dashboard is (http/listener.h). The calling process
// must have one thread, and Signals must be installed.
tl::expected<void, RunError> up(RunSettings settings, const System& system, const std::string& listen,
                                Terminal& terminal);

}  // namespace harness
