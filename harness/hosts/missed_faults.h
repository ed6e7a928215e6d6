// Notices faults that missed their store (docs/reference/faults.md#faults-that-miss). That happens if the node's
// command only asks a daemon, such as Docker or systemd, to start the server.
//
// Answers to clients would prove nothing, because a client program may talk to any node. So the hosts try the node's
// address themselves.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "harness/hosts/real_hosts.h"

namespace harness {

// True if the node's address accepts connections, and neither the node nor its sidecar listens there.
bool is_served_from_outside(const RealHosts::Site& site);

// Call it when `nodes` have been killed or paused. Adds to `measured` how many still accept connections, if any do.
void count_missed_nodes(const RealHosts& hosts, const std::vector<std::string>& nodes, nemesis::Measurements& measured);

// The firewall of an ssh host does not see the packets that the host forwards, for example to a container. The trial
// cut before the run cannot show that, because no node runs then. So each node is tried in its first partition. Local
// hosts need no trial: their shared firewall sees every packet between two of them.
class CutTrials {
 public:
  explicit CutTrials(const RealHosts& hosts) : hosts_(hosts) {}

  // Call it when `cuts` are in force. Measures how many nodes can be reached across them, if any can.
  nemesis::Measurements count_missed_nodes(const std::vector<nemesis::Cut>& cuts);
  uint64_t take_dropped_packets() { return std::exchange(dropped_, 0); }  // those of the trials

 private:
  void try_new_nodes(const std::vector<nemesis::Cut>& cuts);

  const RealHosts& hosts_;
  std::map<std::string, bool> is_reached_;  // for each node that was tried
  uint64_t dropped_ = 0;
};

}  // namespace harness
