// Checks before a run whether the hosts can carry out the faults of the schedule.
#pragma once

#include <string>
#include <tl/expected.hpp>
#include <vector>

#include "harness/hosts/hosts.h"
#include "harness/settings/settings.h"

namespace harness {

// The schedule that the user gave, or the one that the nemeses draw from the seed.
tl::expected<nemesis::Schedule, std::string> schedule_of(const RunSettings& settings);

// With --nemesis all, removes the nemeses that the hosts refuse, draws the schedule again, and returns a sentence for
// each refusal. A refused fault that the user asked for by name is an error.
tl::expected<std::vector<std::string>, std::string> leave_out_impossible(RunSettings& settings,
                                                                         nemesis::Schedule& schedule, Hosts& hosts);

}  // namespace harness
