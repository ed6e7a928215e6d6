// The hosts' network is a routed star. Each host has its own network namespace, and this process's namespace is the
// hub.
//
//   host i: eth0 10.0.0.i/32, default route via 169.254.0.1  ══ veth ══  hub: v<i>, with a route to 10.0.0.i/32
//
// Routing is used instead of a bridge for two reasons. Every packet between two hosts crosses the hub's FORWARD hook.
// And a new bridge would delay the first packet by a second.
#pragma once

#include <expected>
#include <string>
#include <vector>

#include "harness/base/system_calls.h"

namespace harness {

// Configures this process's network namespace as the hub, and makes one namespace for each address. Returns descriptors
// of the new namespaces, in order. A namespace exists as long as its descriptor is open or a process runs in it. The
// calling process must have one thread, and must be alone in its network namespace.
std::expected<std::vector<Fd>, std::string> build_star(const std::vector<std::string>& addresses);

}  // namespace harness
