// The links between the hosts of a simulated run: their addresses, their latency and their faults.
#pragma once

#include <netinet/in.h>

#include <cstdint>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/simulation/linux/interception.h"
#include "harness/simulation/linux/world.h"

namespace harness::servers {

// No host has an IPv6 address. But a socket of that family can be bound to [::], and use IPv4 through mapped addresses.
struct Endpoint {
  uint32_t ip = 0;  // in the order of the host, as the port is
  uint16_t port = 0;
  bool takes_ipv4 = true, takes_ipv6 = false;

  static Endpoint of(const sockaddr_in& address) { return {ntohl(address.sin_addr.s_addr), ntohs(address.sin_port)}; }
  sockaddr_in address() const { return {AF_INET, htons(port), {htonl(ip)}, {}}; }
  bool is_loopback() const { return ip >> 24 == IN_LOOPBACKNET; }
  // True if sockets of one host that are bound to these would get the same packets.
  bool overlaps(Endpoint other) const {
    const bool in_ipv4 =
        takes_ipv4 && other.takes_ipv4 && (ip == other.ip || ip == INADDR_ANY || other.ip == INADDR_ANY);
    return port == other.port && (in_ipv4 || (takes_ipv6 && other.takes_ipv6));
  }
  bool operator==(const Endpoint&) const = default;
};

class Network {
 public:
  static constexpr uint32_t kFirstNode = 0x0a000001, kClients = 0x0a0000fe;  // 10.0.0.1, 10.0.0.254
  static constexpr uint64_t kNeverLost = 0;                                  // in place of a random number
  using Link = std::pair<uint32_t, uint32_t>;                                // from, to

  Network(const World& world, std::vector<std::string> nodes) : world_(world), nodes_(std::move(nodes)) {}

  static Link link_to(Endpoint remote, uint32_t from) { return {from, remote.is_loopback() ? from : remote.ip}; }
  std::string name_of(uint32_t host) const;
  bool reaches(Endpoint remote) const;

  bool passes(Link link, uint64_t drawn);
  Duration latency(Link link, uint64_t drawn);

  // ---- Faults, and the packets that they have met
  Interception interception;
  std::set<Link> cut, slow;
  std::set<uint32_t> without_clients, without_power;
  Duration slowness{0};
  int lost_percent = 0;
  uint64_t dropped = 0, blocked = 0, delayed = 0, lost = 0;

 private:
  const World& world_;
  const std::vector<std::string> nodes_;
};

}  // namespace harness::servers
