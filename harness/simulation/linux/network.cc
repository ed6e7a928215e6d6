#include "harness/simulation/linux/network.h"

#include <chrono>
#include <utility>

namespace harness::servers {

std::string Network::name_of(uint32_t host) const {
  return host - kFirstNode < nodes_.size() ? nodes_[host - kFirstNode] : "clients";
}

bool Network::reaches(Endpoint remote) const {
  return remote.is_loopback() || remote.ip == kClients || remote.ip - kFirstNode < nodes_.size();
}

bool Network::passes(Link link, uint64_t drawn) {
  const auto [from, to] = link;
  if (without_power.contains(to)) return false;
  const bool between_nodes = from != to && from != kClients && to != kClients;
  uint64_t* fault = cut.contains(link)                                                                 ? &dropped
                    : to == kClients && without_clients.contains(from)                                 ? &blocked
                    : between_nodes && drawn != kNeverLost && std::cmp_less(drawn % 100, lost_percent) ? &lost
                                                                                                       : nullptr;
  if (fault != nullptr) ++*fault;
  return fault == nullptr;
}

Duration Network::latency(Link link, uint64_t drawn) {
  if (link.first == link.second) return std::chrono::microseconds(20);
  delayed += slow.count(link);
  return world_.latency(drawn) + (slow.contains(link) ? slowness : Duration(0));
}

}  // namespace harness::servers
