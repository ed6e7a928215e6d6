// The network interfaces that simulated programs see. They carry no packets, since all IP sockets are simulated. But
// start scripts and runtimes ask the kernel for them, to learn the address of their host.
#pragma once

#include <cstddef>
#include <cstdint>
#include <expected>
#include <string>
#include <vector>

#include "harness/base/system_calls.h"

namespace harness::servers {

// getaddrinfo() with AI_ADDRCONFIG finds nothing unless there is an IPv4 address besides 127.0.0.1. Clients have only
// `lo`, so that has this one.
inline constexpr uint32_t kAddressOfLoopback = 0x7f000002;  // 127.0.0.2
inline constexpr char kInterfaceOfHost[] = "eth0";

// The caller must be root of a network namespace of its own, which becomes that of the clients. Returns a further one
// for each host, in which kInterfaceOfHost has the host's address. A kernel without veth gives it only `lo`.
std::expected<std::vector<Fd>, std::string> make_networks_of_hosts(size_t hosts);

}  // namespace harness::servers
