// What the harness and its agents do to try the network of the machine that they run on. Addresses are numeric.
#pragma once

#include <chrono>
#include <cstdint>
#include <expected>
#include <string>
#include <utility>
#include <vector>

#include "harness/base/system_calls.h"

namespace harness {

inline bool is_loopback(const std::string& address) { return address.starts_with("127.") || address == "::1"; }

// The IPv4 and IPv6 addresses of all interfaces, without those of the loopback.
std::expected<std::vector<std::string>, std::string> own_addresses();

// The kernel completes TCP connections to the address for as long as the result lives. The result is no descriptor if
// this machine cannot use the address.
std::expected<Fd, std::string> listen_at(const std::string& address, uint16_t port);

// Tries a TCP connection for each route, all at once, and returns the errno of each: 0 if it connected. A route is a
// source address (empty: the kernel chooses) and a destination.
std::vector<int> try_routes(const std::vector<std::pair<std::string, std::string>>& routes, uint16_t port,
                            std::chrono::milliseconds limit);

}  // namespace harness
