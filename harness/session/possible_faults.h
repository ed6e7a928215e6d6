// Checks before a run whether the hosts can carry out the faults of the schedule.
#pragma once

#include <expected>
#include <string>
#include <vector>

#include "harness/hosts/hosts.h"
#include "harness/settings/settings.h"

namespace harness {

// Returns the schedule that the user gave, or else the one that the nemeses generate from the seed.
std::expected<nemesis::Schedule, std::string> schedule_of(const RunSettings& settings);

// Checks that the hosts can carry out every fault of the schedule. An unsupported fault is normally an error. With
// --nemesis all, the function instead drops the unsupported nemeses, generates the schedule again, and returns messages
// that say why they were dropped.
std::expected<std::vector<std::string>, std::string> leave_out_impossible(RunSettings& settings,
                                                                          nemesis::Schedule& schedule, Hosts& hosts);

}  // namespace harness
