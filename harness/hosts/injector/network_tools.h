// Runs iptables and ss for the faults of the network. Neither tool touches ssh (port 22), because the harness may
// control the host over ssh.
#pragma once

#include <cstdint>
#include <expected>
#include <set>
#include <string>

namespace harness::faults {

using Addresses = std::set<uint32_t>;  // IPv4, in network byte order

inline constexpr uint16_t kQueueNumber = 7379;
// What queue_packets_from() adds to the table mangle.
inline constexpr char kQueueChain[] = "DYNAMOCS-QUEUE";
inline constexpr char kQueueJump[] = "PREROUTING ! -i lo -j DYNAMOCS-QUEUE";

// Sets the source addresses whose incoming packets go to the netfilter queue kQueueNumber, replacing the previous set.
// The rules have their own chain, which is removed if `addresses` is empty. No other rule is touched.
std::expected<void, std::string> queue_packets_from(const Addresses& addresses);

// Adds a rule that drops packets, and leaves it there. Call it only in a network namespace that is thrown away.
std::expected<void, std::string> try_firewall();

// Resets this machine's TCP connections with these addresses, idle ones too, and returns their number.
std::expected<uint64_t, std::string> reset_connections(const Addresses& addresses);

}  // namespace harness::faults
