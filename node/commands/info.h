// The INFO command: sections of `name:value` lines in Redis's format, so that Redis dashboards can read them.
#pragma once

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "node/replica/replica.h"

namespace node {

inline constexpr const char* kRedisVersion = "7.0.0";  // the Redis version whose protocol the node speaks

using Stats = std::vector<std::pair<std::string, uint64_t>>;

// What clients have done since the node started.
struct Traffic {
  size_t clients = 0;  // the number of clients that are connected now
  uint64_t connections = 0;
  uint64_t requests = 0;
};

// The text of the requested INFO sections. All sections are selected by "all", "default" or "everything", or by giving
// no name. Unknown names are ignored, as in Redis. `address` is this node's address.
std::string info(const Replica& replica, const Stats& stats, const Traffic& traffic, const std::string& address,
                 const Words& sections, Instant now);

}  // namespace node
