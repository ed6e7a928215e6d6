// Evens out the members' loads greedily, by giving one ring point (virtual node) at a time to another member.
//
// A range is kept by the first N distinct members that follow it on the ring, so moving one point changes the loads of
// several members. The cost to minimise is the sum of load² / weight over all members, which is smallest when every
// load is proportional to its weight.
#pragma once

#include <cstdint>
#include <vector>

#include "node/ring/ring.h"

namespace node {

class Spread {
 public:
  // `weights` has one entry per member; 0 means that the member should keep nothing. `loads` has one entry per point,
  // the load of the point's range, and must sum to at most 2^18. If `loads` is empty, all ranges have the same load.
  Spread(Points points, std::vector<int> weights, size_t replicas, std::vector<uint32_t> loads = {});

  // Gives movable points to members in `takers` until no single move lowers the cost, or `most` points have moved. A
  // point whose owner has weight 0 moves even if that raises the cost. Returns the number of moves.
  size_t even_out(const std::vector<bool>& movable, const std::vector<NodeIndex>& takers, size_t most = kSlots);

  const Points& points() const { return points_; }
  int64_t load(NodeIndex member) const { return kept_[member]; }

 private:
  // Measures how uneven the loads are. `kept` is the cost when a range's load counts for all of its replicas. `first`
  // is the cost when it counts only for the first replica, and is used to break ties.
  struct Cost {
    int64_t kept = 0;
    int64_t first = 0;
    friend bool operator<(const Cost& a, const Cost& b) {
      return a.kept != b.kept ? a.kept < b.kept : a.first < b.first;
    }
  };
  Cost cost_after(size_t point, NodeIndex taker);
  void hand_over(size_t point, NodeIndex taker);
  void count(size_t last, size_t ranges, int64_t sign);
  size_t previous(size_t point) const { return (point == 0 ? points_.size() : point) - 1; }
  void add(int64_t& load, int64_t more, NodeIndex member, int64_t& cost) const;
  std::vector<NodeIndex> by_need(std::vector<NodeIndex> takers) const;

  Points points_;
  std::vector<int> weights_;
  std::vector<int64_t> prices_;  // per member: the cost of a load of 1
  size_t replicas_;
  std::vector<uint32_t> loads_;
  std::vector<int64_t> kept_;   // per member: the load of the ranges that the member keeps
  std::vector<int64_t> first_;  // per member: the load of the ranges for which it is the first replica
  Cost cost_;
  std::vector<int64_t> kept_before_;  // Scratch buffers from here on, kept to avoid allocations.
  std::vector<int64_t> first_before_;
  std::vector<NodeIndex> met_;
};

}  // namespace node
