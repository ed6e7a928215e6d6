// Finds the moment at which a simulated node fails. Only the checkers can say which exit or assertion was a failure,
// and by then its process is gone. So one run records the moments, and a replay stops at the chosen one.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "checkers/history.h"
#include "checkers/verdict.h"
#include "harness/simulation/linux/inspector.h"
#include "harness/systems/system.h"

namespace harness {

using servers::NodeMoment;

// An inspector that hears of a write only if that completes a failed assertion, or a forbidden line of the log. The
// `text` of such a moment is the name of the assertion.
servers::Inspector inspector_of(const Traits& traits, std::function<bool(const NodeMoment&)> stops_at);
// The same, for one that appends the moments to `moments` and never stops.
servers::Inspector recorder_of_moments(const Traits& traits, std::vector<NodeMoment>& moments);

// A run that has ended.
struct InspectedRun {
  const std::vector<NodeMoment>& moments;
  const checkers::History& history;
  std::chrono::nanoseconds clock_zero;  // the start of the history, on the clock of the moments
};

// Returns nothing unless the witness is a crash or a failed assertion of a node or sidecar. For a crash, it is the last
// moment of the process that most likely caused it; after a SIGKILL there is only the moment kCrash.
std::optional<NodeMoment> moment_of_failure(const InspectedRun& run, const checkers::Witness& witness);

std::string describe_time(const NodeMoment& moment, std::chrono::nanoseconds clock_zero);  // "at 1.250 s"
// "n1 at 1.250 s, in its start 2: server dies of SIGSEGV"
std::string describe_failure(const NodeMoment& moment, std::chrono::nanoseconds clock_zero);

}  // namespace harness
