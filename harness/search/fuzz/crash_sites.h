// Learns from one run with maintenance and a restart at which kinds of system calls a database can be made to crash.
#pragma once

#include <vector>

#include "harness/settings/settings.h"
#include "harness/systems/system.h"
#include "nemesis/crash_point.h"

namespace harness {

// `settings` are those of any simulated run of the store; its `custom` lists the maintenance operations to try. A call
// that is made a thousand times is one site, and so is one that is made once. There are none if the run fails.
std::vector<nemesis::CrashSite> learn_crash_sites(RunSettings settings, const System& system);

}  // namespace harness
