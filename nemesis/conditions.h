// The conditions that the nemeses keep when they generate faults, and on which a store's guarantees depend. Any subset
// of a schedule's lines can be run, but it need not keep them: without its joins, a schedule's leaves empty the
// cluster.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "nemesis/nemesis.h"

namespace nemesis {

// The minimum age of a backup when it is restored. A node detects a restored backup only if its peers know of writes
// that the backup lacks (node/reconfiguration/introductions.h). This age gives the peers time to learn of such writes,
// even during other faults.
inline constexpr Millis kSurelyOlder{3'000};

// Describes each condition that `faults`, which are sorted by time, break:
// - The cluster keeps Settings::least_members.
// - A custom fault begins before it ends, and on a stopped node if the target file asks for that.
// - A restored backup is at least kSurelyOlder old.
// - A damaged file is restored, which takes two restarts.
// - No fault wipes the disks of all nodes.
std::set<std::string> broken_conditions(const Settings& settings, const std::vector<FaultEvent>& faults);

// True if the action may fail, or ask too much of a store, during other faults or if it is not ended in time.
bool needs_calm(FaultEvent::Action action);

// True if at some time before `end` a fault is in force under `faults` that is not in force under `original`.
bool lasts_longer(const std::vector<FaultEvent>& faults, const std::vector<FaultEvent>& original, Millis end);

// Whether some node is not killed after its last disk error. A correct store may refuse to work until then.
bool leaves_disk_error(const std::vector<FaultEvent>& faults);

}  // namespace nemesis
