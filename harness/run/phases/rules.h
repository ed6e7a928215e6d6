// Runs the command of [rules] (docs/guides/applications.md). It reads the operations of the history, may query the
// system, and prints a line for each rule or violation.
#pragma once

#include <vector>

#include "checkers/history.h"
#include "harness/run/base/environment.h"
#include "harness/systems/system.h"

namespace harness {

// Returns the records for checkers/judge/rules.h. If the command fails or prints anything else, the last record has
// that error.
std::vector<checkers::Event> ask_rules(const Environment& environment, const System& system,
                                       const ClusterSettings& settings, const checkers::History& history);

}  // namespace harness
