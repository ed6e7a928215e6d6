// The routing table lists the members and the ranges of slots that each owns. It is the only state on which all nodes
// must agree. Each version has an epoch number, and the members agree on every version (reconfiguration/paxos.h).
//
// A membership change takes two epochs. In the first, the ring is in transition: old and new owners both keep the
// slots, and data moves. In the second, only the new owners remain.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "node/base/bytes.h"
#include "node/options.h"
#include "node/ring/member.h"
#include "node/ring/ring.h"

namespace node {

struct Quorums {
  int n = 0;  // the number of replicas
  int r = 0;
  int w = 0;
  friend bool operator==(const Quorums&, const Quorums&) = default;
};

struct RoutingTable {
  uint64_t epoch = 0;  // 0: this node knows of no cluster yet
  int replicas = 0;    // N: how many replicas each key has, once there are as many members
  int read_quorum = 0;
  int write_quorum = 0;
  RingKind ring;
  std::vector<Member> members;  // the founding members sorted by name, then the others in the order of joining
  Points points;                // the owners; during a transition, the old owners
  Points next;                  // during a transition, the new owners; otherwise empty
  // The cluster's permanent random ID, chosen once all initial members have met. It is null until then.
  Actor cluster = {};
  Quorums next_quorums = {};  // the new N, R and W while they are being changed; otherwise all 0

  // The table of epoch 1, which each founding member derives from its --peers.
  static RoutingTable first(const Options& options);

  // Computes the new owners (`next`) with the ring's assignment strategy (assignment.h). Call this function after
  // marking members as joining, leaving or lost. Rebalancing sets `next` directly instead.
  void begin_change();
  // Ends the transition: the new owners become the only owners.
  void end_change();
  bool in_transition() const { return !next.empty(); }
  bool changes_quorums() const { return next_quorums.n > 0; }
  // The cluster's N, R and W. While they are being changed, each is the larger of its old and its new value.
  Quorums quorums() const {
    return {std::max(replicas, next_quorums.n), std::max(read_quorum, next_quorums.r),
            std::max(write_quorum, next_quorums.w)};
  }
  const Member* find(std::string_view name) const;
  // The number of points (virtual nodes) that the member has now.
  size_t points_of(std::string_view name) const;
  size_t count_before() const;
  size_t count_after() const;

  uint64_t digest() const;  // nodes with equal digests agree on every owner
  std::string encode() const;
  void encode(Writer& w) const;
  static RoutingTable decode(Reader& r);
  friend bool operator==(const RoutingTable&, const RoutingTable&) = default;
};

}  // namespace node
