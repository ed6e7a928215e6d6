// Learns from one run with maintenance and a restart at which kinds of system calls a database can be made to crash.
#pragma once

#include <vector>

#include "harness/search/fuzz/swarm.h"
#include "harness/settings/settings.h"
#include "harness/systems/system.h"
#include "nemesis/crash_point.h"

namespace harness {

// A kill and a power cut, as far as the search may use them and the store promises to survive them.
std::vector<nemesis::FaultEvent::Action> survivable_crashes(const SwarmFrame& frame, const RunSettings& settings);

// `settings` are those of any simulated run of the store; its `custom` lists the maintenance operations to try. A call
// that is made a thousand times is one site, and so is one that is made once. There are none if the run fails.
std::vector<nemesis::CrashSite> learn_crash_sites(RunSettings settings, const System& system);

}  // namespace harness
