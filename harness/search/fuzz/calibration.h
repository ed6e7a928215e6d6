// Learns from one run of a database, with maintenance and a restart, at which kinds of system calls it can be made to
// crash, and how many operations and clients a seed can afford.
#pragma once

#include <vector>

#include "harness/search/fuzz/swarm.h"
#include "harness/settings/settings.h"
#include "harness/systems/system.h"
#include "nemesis/crash_point.h"

namespace harness {

// The nemeses kill and power-loss, as far as the search may use them and the store promises to survive them.
std::vector<std::string> survivable_crashes(const SwarmFrame& frame, const RunSettings& settings);

// `settings` are those of any simulated run of the store; its `custom` lists the maintenance operations to try. A call
// that is made a thousand times is one site, and so is one that is made once. The result is the default if the run
// fails.
Pace calibrate(RunSettings settings, const System& system);

}  // namespace harness
