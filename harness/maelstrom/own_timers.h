// Detects programs that use timers of their own. On a machine without a supervisor (harness/vtime/supervisor.h),
// virtual time does not fire such timers. The program would be judged unfairly, because its gossip and its retries are
// never sent.
#pragma once

#include <chrono>
#include <optional>

#include "harness/maelstrom/cluster.h"

namespace harness::maelstrom {

// Leaves the nodes alone for at most `time` of real time, and returns the first line that one of them writes. Does not
// wait if the nodes are supervised, or if each of their processes has one thread that waits for input or for a child.
std::optional<Said> written_unasked(Cluster& cluster, std::chrono::milliseconds time);

}  // namespace harness::maelstrom
