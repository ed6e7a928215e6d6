// The phase between the heal and the final reads, in which replicas catch up.
#pragma once

#include <string>

#include "harness/run/phases/aftermath.h"
#include "harness/systems/procedure.h"

namespace harness {

void take_step(SettlingStep step, Aftermath& after);

// True if the settings allow a replica to be behind for a while.
bool may_lag(const RunSettings& settings);

// The choices for RunPlan::pass_time.
void pass_time_idly(RunContext& run, Millis time);
void pass_time_dumping(RunContext& run, Millis time);

// Dumps the replicas until they agree, for a few seconds at most, and records the last dumps as `stage`.
void dump_briefly(RunContext& run, const std::string& stage);

}  // namespace harness
