// What members tell each other unasked. A heartbeat says whom its sender hears (membership/liveness.h), which table it
// has, and how far it is with a change. Gossip spreads the members' profiles (membership/profiles.h).
#pragma once

#include <span>
#include <vector>

#include "node/reconfiguration/membership.h"

namespace node {

class Heartbeats {
 public:
  Heartbeats(Replica& replica, Membership& membership) : replica_(replica), membership_(membership) {}

  void tick(Turn& turn) { send(turn, whose_turn(turn.now)); }
  void send(Turn& turn, NodeIndex to);  // out of turn
  void ask_for_table(Turn& turn);
  void on_heartbeat(Turn& turn, NodeIndex from, const Heartbeat& heartbeat);
  void vouch(const Heartbeat& heartbeat, NodeIndex from, Instant now);  // for those that its sender hears

  void gossip(Turn& turn);
  void on_gossip(Turn& turn, NodeIndex from, const Gossip& gossip);

 private:
  void send(Turn& turn, std::span<const NodeIndex> to);
  std::vector<NodeIndex> whose_turn(Instant now);

  Replica& replica_;
  Membership& membership_;
  size_t turns_ = 0;  // so many heartbeats were sent as their turn came
  Instant may_ask_for_table_at_{0};
};

}  // namespace node
