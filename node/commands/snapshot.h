// The SNAPSHOT command: exports this node's records as RESTORE requests. `redis-cli --pipe < FILE` loads a file of them
// into this cluster or any other.
#pragma once

#include <string>

#include "node/replica/replica.h"

namespace node {

// The encoded reply to SNAPSHOT first-slot last-slot cursor: one page of about 1 MiB.
std::string snapshot_command(const Replica& replica, const Words& words, WallTime now);

}  // namespace node
