// The failure detector: which peers this node can reach, in its own opinion (Dynamo §4.8.3). It does not change
// membership: a node that is down keeps its keys.
//
// At each heartbeat a node contacts a fixed number of peers. In a small cluster that is all of them. In a larger one
// the peers take turns, so traffic per node stays constant, and the timeout grows by the time between two turns. A peer
// whose heartbeat is overdue is asked for one, so a single lost heartbeat causes no suspicion.
#pragma once

#include <algorithm>
#include <vector>

#include "node/base/time.h"
#include "node/ring/directory.h"

namespace node {

class Liveness {
 public:
  Liveness(Duration suspect_after, Instant now) : suspect_after_(suspect_after), started_(now) {}
  // Makes room for `nodes` nodes. A new peer counts as down until its first heartbeat says that it hears us.
  void grow(size_t nodes, NodeIndex self);
  // Sets the extra time between two heartbeats from the same peer. The extra time arises in a large cluster, where a
  // node sends its heartbeats to its peers in turn.
  void take_turns(Duration between) { between_turns_ = between; }

  // Resets all peers to down. Called when the node has loaded its data and starts to receive messages.
  void begin(Instant now);

  // Records a heartbeat. A peer that does not hear us stays down, since our messages do not reach it. Returns true if
  // the peer was down and is now up.
  bool heard(NodeIndex peer, bool hears_us, Instant now);
  // Whether a heartbeat came from the peer recently, even if the peer does not hear us. Our own heartbeats report the
  // result.
  bool hears(NodeIndex peer, Instant now) const { return peer == self_ || now - peers_[peer].heard < patience(); }
  // Whether the peer's heartbeat is overdue, so that the peer should be asked for one. Always false in a small cluster,
  // where every heartbeat goes to all peers.
  bool late(NodeIndex peer, Instant now) const {
    const Duration turn = between_turns_ + suspect_after_ / 4;
    return between_turns_ > Duration(0) && now - peers_[peer].heard >= turn;
  }
  // Records that another node hears the peer. The peer is then alive, though we may be unable to reach it.
  void vouched(NodeIndex peer, Instant now) { peers_[peer].vouched = now; }
  // Whether the peer is alive but unreachable from this node. The check works like SWIM's indirect probe (§4.1), but
  // needs no extra messages, because every heartbeat lists the nodes that its sender hears.
  bool cut_off(NodeIndex peer, Instant now) const {
    return !up(peer, now) && (now - peers_[peer].vouched < patience() || hears(peer, now));
  }
  // Records that the connection to the peer broke or was restored. A broken connection does not mark the peer as down,
  // but halves the peer's timeout. Returns true if the connection's state changed.
  bool link(NodeIndex peer, bool linked);
  bool linked(NodeIndex peer) const { return peers_[peer].linked; }
  // The time since the peer was last known to be reachable, or since this node's start if that is shorter.
  Duration silence(NodeIndex peer, Instant now) const { return now - std::max(peers_[peer].reached, started_); }
  // The time since the peer last said that it hears us, including any time for which this process was paused.
  Duration since_contact(NodeIndex peer, Instant now) const {
    return peer == self_ ? Duration{0} : now - peers_[peer].met;
  }
  bool up(NodeIndex peer, Instant now) const { return peer == self_ || lately_reached(peers_[peer], now); }

  uint64_t suspicions() const { return suspicions_; }  // how often a peer went from up to down

  // Called at every heartbeat; `late` is how overdue the timer was. A long delay means that this process was paused.
  // The length of such a pause does not count as silence of the peers.
  void tick(Instant now, Duration late);

 private:
  struct Peer {
    Instant heard{0};     // when the peer's last heartbeat arrived
    Instant met{0};       // when the peer last said in a heartbeat that it hears us
    Instant reached{0};   // the time of `met`, plus the length of this process's pauses since then
    Instant vouched{0};   // when another node last said that it hears this peer
    bool was_up = false;  // whether the peer was up at the last tick
    bool linked = true;
  };
  Duration patience() const { return suspect_after_ + between_turns_; }
  bool lately_reached(const Peer& peer, Instant now) const {
    return now - peer.reached < (peer.linked ? patience() : between_turns_ + suspect_after_ / 2);
  }

  NodeIndex self_ = Directory::kNobody;
  Duration suspect_after_;
  Duration between_turns_{0};
  Instant started_;
  uint64_t suspicions_ = 0;
  std::vector<Peer> peers_;
};

}  // namespace node
