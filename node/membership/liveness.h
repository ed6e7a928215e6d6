// The failure detector: which peers this node can reach, in its own opinion (Dynamo §4.8.3). It does not change
// membership: a node that is down keeps its keys.
//
// At each heartbeat a node contacts a fixed number of peers. In a small cluster that is all of them. In a larger one
// the peers take turns, so traffic per node stays constant, and the timeout grows by the time between two turns. A peer
// whose heartbeat is overdue is asked for one, so a single lost heartbeat causes no suspicion.
//
// A node whose storage hangs, is too slow, or refuses writes, is stalled, and says so in its heartbeats. It is still
// up, and answers reads. Writes and changes of members avoid it wherever another node can take its place.
#pragma once

#include <algorithm>
#include <vector>

#include "node/base/time.h"
#include "node/ring/directory.h"

namespace node {

class Liveness {
 public:
  Liveness(Duration suspect_after, Instant now) : suspect_after_(suspect_after), started_(now) {}
  // Makes room for `nodes` nodes. A new peer is not up until it confirms that it receives our heartbeats.
  void grow(size_t nodes, NodeIndex self);
  // Sets the extra time to allow between two heartbeats from the same peer. Large clusters need it, because there each
  // node sends heartbeats to only a few peers at a time, in rotation.
  void take_turns(Duration between) { between_turns_ = between; }

  // Marks all peers as silent. Called when the node has loaded its data and starts to receive messages.
  void begin(Instant now);

  // Records a heartbeat from `peer`. `hears_us` says whether the peer receives our heartbeats; if not, the peer stays
  // down. Returns true if the peer was down and is now up.
  bool heard(NodeIndex peer, bool hears_us, Instant now);
  // Whether a heartbeat from the peer has arrived recently, regardless of whether the peer receives ours. This node
  // includes the result in its own heartbeats.
  bool hears(NodeIndex peer, Instant now) const { return peer == self_ || now - peers_[peer].heard < timeout(); }
  // Whether the peer's heartbeat is overdue, so that the peer should be asked for one. Always false in a small cluster,
  // where every heartbeat goes to all peers.
  bool late(NodeIndex peer, Instant now) const {
    const Duration turn = between_turns_ + suspect_after_ / 4;
    return between_turns_ > Duration(0) && now - peers_[peer].heard >= turn;
  }
  // Records that another node receives the peer's heartbeats. So the peer is alive, even if we cannot reach it.
  void vouched(NodeIndex peer, Instant now) { peers_[peer].vouched = now; }
  // Whether the peer is alive but unreachable from this node. The check works like SWIM's indirect probe (§4.1), but
  // needs no extra messages, because every heartbeat lists the nodes that its sender hears.
  bool cut_off(NodeIndex peer, Instant now) const {
    return !up(peer, now) && (now - peers_[peer].vouched < timeout() || hears(peer, now));
  }
  // Records that the connection to the peer broke or was restored. A broken connection does not mark the peer as down,
  // but halves the peer's timeout. Returns true if the connection's state changed.
  bool link(NodeIndex peer, bool linked);
  bool linked(NodeIndex peer) const { return peers_[peer].linked; }
  // Returns how long the peer has been unreachable: the time since it was last known to be reachable, but at most this
  // node's uptime.
  Duration silence(NodeIndex peer, Instant now) const { return now - std::max(peers_[peer].reached, started_); }
  // The time since the peer last confirmed that it receives our heartbeats. Includes any time for which this process
  // was paused.
  Duration since_contact(NodeIndex peer, Instant now) const {
    return peer == self_ ? Duration{0} : now - peers_[peer].met;
  }
  bool up(NodeIndex peer, Instant now) const { return peer == self_ || lately_reached(peers_[peer], now); }
  // Whether the peer is known to be down: this node has listened for it for a whole timeout. A node that has just
  // started knows that of nobody.
  bool down(NodeIndex peer, Instant now) const { return !up(peer, now) && now - timeout() >= peers_[peer].watched; }
  bool stalled(NodeIndex node) const { return peers_[node].stalled; }
  void set_stalled(NodeIndex node, bool stalled) { peers_[node].stalled = stalled; }

  uint64_t suspicions() const { return suspicions_; }  // how often a peer went from up to down

  // Called at every heartbeat interval. `late` is how late the timer fired. If it is large, this process was paused,
  // and the pause is not counted towards the peers' timeouts.
  void tick(Instant now, Duration late);

 private:
  struct Peer {
    Instant heard{0};                  // when the peer's last heartbeat arrived
    Instant met{0};                    // when the peer last confirmed that it receives our heartbeats
    Instant reached{0};                // `met` plus the time for which this process has been paused since then
    Instant vouched{0};                // when another node last reported receiving this peer's heartbeats
    Instant watched = Instant::max();  // the first tick at which this node knew of the peer, moved on like `reached`
    bool was_up = false;               // whether the peer was up at the last tick
    bool linked = true;
    bool stalled = false;
  };
  Duration timeout() const { return suspect_after_ + between_turns_; }
  bool lately_reached(const Peer& peer, Instant now) const {
    return now - peer.reached < (peer.linked ? timeout() : between_turns_ + suspect_after_ / 2);
  }

  NodeIndex self_ = Directory::kNobody;
  Duration suspect_after_;
  Duration between_turns_{0};
  Instant started_;
  uint64_t suspicions_ = 0;
  std::vector<Peer> peers_;
};

}  // namespace node
