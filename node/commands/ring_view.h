// This node's current view of the ring: the ranges and their owners, and each member's state, load and address. RING,
// ROUTE, CLUSTER and the browser page all format this view.
#pragma once

#include <array>
#include <string>
#include <vector>

#include "node/replica/replica.h"

namespace node {

// The node's listening addresses (Start::addresses), and the index of the address at which a request arrived. The view
// shows the other nodes' addresses in the network that the request came from.
struct Listeners {
  std::array<std::string, 2> own;
  int used = 0;
};

class RingView {
 public:
  RingView(const Replica& replica, const Listeners& listeners, Instant now)
      : replica_(replica), listeners_(listeners), now_(now) {}

  // The slots, `first` to `last`, that belong to one point of the ring. The ranges are sorted and cover every slot
  // once. The lowest point's range wraps around the end of the ring, and appears as two ranges.
  struct Range {
    int first = 0;
    int last = 0;
    NodeIndex owner = 0;
    int virtual_id = 0;  // the number of this range's point among its owner's points, counted from 0
  };
  std::vector<Range> ranges() const;

  struct Node {
    NodeIndex index = 0;
    std::string name;
    std::string address;
    bool up = false;
    Duration since_contact{0};  // time since the member last said that it hears this node
    int weight = 100;
    size_t points = 0;
    int first_slots = 0;  // the number of slots whose first home is this member
    int slots = 0;        // the number of slots that have this member as a home
    Profile profile;      // the member's latest profile, received by gossip
  };
  std::vector<Node> members() const;

  std::string address(NodeIndex node) const;
  const std::string& name(NodeIndex node) const { return replica_.name(node); }
  bool up(NodeIndex node) const { return replica_.up(node, now_); }
  // "up", "down", "cut" (alive, but unreachable from here), or "recovering" (this node, while it answers no strict
  // reads).
  const char* state(NodeIndex node) const;
  const Profile* profile(NodeIndex node) const { return replica_.profiles.of(name(node)); }
  uint64_t epoch() const { return replica_.table().epoch; }
  // The digest of the routing table. Nodes with equal digests agree on every owner.
  std::string digest() const;
  const Replica& replica() const { return replica_; }

 private:
  const Replica& replica_;
  const Listeners& listeners_;
  Instant now_;
};

}  // namespace node
