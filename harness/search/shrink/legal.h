// Which changes to a failing run leave it a fair experiment, one that a correct store passes. The shrinker cannot find
// that out by running a candidate: a store with too few members, or too little time, fails like one with a bug.
#pragma once

#include <string>

#include "harness/settings/settings.h"

namespace harness {

// Returns what `candidate` asks of a store beyond what `original` did, or "" if there is nothing. Both have a schedule.
// `min_nodes` is that of ShrinkOptions.
std::string why_illegal(const RunSettings& candidate, const RunSettings& original, int min_nodes);

// True if the run requires a level of availability, a latency or a number of messages.
bool has_performance_limits(const RunSettings& settings);

}  // namespace harness
