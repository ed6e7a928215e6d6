// Calibrates a tour (harness/run/phases/tour.h): cuts off each node of a new cluster in turn, and sees whether the
// store accepts a write. Only those absences are demanded of a cluster that has healed.
#pragma once

#include <expected>
#include <string>
#include <vector>

#include "harness/run/display.h"
#include "harness/session/run_error.h"
#include "harness/settings/settings.h"

namespace harness {

// Returns the nodes that the store can do without, under the workload and the cluster of `settings`. The cluster runs
// in a child process, so the caller must have one thread. `watcher` is called in that child.
std::expected<std::vector<std::string>, RunError> dispensable_nodes(RunSettings settings, const System& system,
                                                                    const RunWatcher& watcher = {});

}  // namespace harness
