// Finds out whether a node's address is served by the processes that the harness has started. Signals reach no others.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <span>
#include <string>

#include "harness/hosts/machine.h"

namespace harness {

// Looks at the caller's network namespace. `node` and `storage` list the processes of the node and of its storage
// server or sidecar. No connection is made if the node itself listens, so a paused node notices nothing.
Machine::Listener find_listener(const std::string& ip, uint16_t port, std::span<const pid_t> node,
                                std::span<const pid_t> storage);

}  // namespace harness
