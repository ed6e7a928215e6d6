#include "node/ring/spread.h"

#include <algorithm>
#include <utility>

#include "node/base/contains.h"
#include "node/ring/member.h"

namespace node {

Spread::Spread(Points points, std::vector<int> weights, size_t replicas, std::vector<uint32_t> loads)
    : points_(std::move(points)),
      weights_(std::move(weights)),
      loads_(std::move(loads)),
      kept_(weights_.size(), 0),
      first_(weights_.size(), 0) {
  if (loads_.empty()) loads_.assign(points_.size(), 1);
  // Limit the number of replicas to the number of owners, or count() would scan the whole ring in vain.
  std::vector<NodeIndex> owners;
  for (const Point& point : points_) {
    if (!contains(owners, point.member)) owners.push_back(point.member);
  }
  replicas_ = std::min(replicas, owners.size());
  // A member's cost is load² / weight. Weight 0 is treated as 1, to avoid dividing by zero.
  constexpr int64_t kPrecision = 100 * Member::kHeaviest;
  for (const int weight : weights_) prices_.push_back(kPrecision / std::max(weight, 1));
  count(0, points_.size(), 1);
}

void Spread::add(int64_t& load, int64_t more, NodeIndex member, int64_t& cost) const {
  cost += (2 * load + more) * more * prices_[member];  // by how much load² grows
  load += more;
}

// Adds the loads of some ranges to their replicas, or subtracts them if `sign` is -1. The ranges are the one that ends
// at point `last`, and those before it.
void Spread::count(size_t last, size_t ranges, int64_t sign) {
  met_.clear();
  for (size_t i = last, steps = 0; steps < points_.size() && met_.size() < replicas_; ++steps) {
    if (!contains(met_, points_[i].member)) met_.push_back(points_[i].member);
    if (++i == points_.size()) i = 0;
  }
  for (size_t i = last; ranges > 0; --ranges, i = previous(i)) {
    const int64_t load = sign * static_cast<int64_t>(loads_[i]);
    const NodeIndex first = points_[i].member;
    move_to_front(met_, first);
    for (const NodeIndex member : met_) add(kept_[member], load, member, cost_.kept);
    add(first_[first], load, first, cost_.first);
  }
}

void Spread::hand_over(size_t point, NodeIndex taker) {
  // Find the ranges whose replicas may change when this ring point gets a new owner. To do so, walk backwards from the
  // point until N distinct members have been passed.
  size_t ranges = 0;
  met_.clear();
  for (size_t i = previous(point); ranges < points_.size() && met_.size() < replicas_; ++ranges, i = previous(i)) {
    if (!contains(met_, points_[i].member)) met_.push_back(points_[i].member);
  }
  count(point, ranges, -1);
  points_[point].member = taker;
  count(point, ranges, 1);
}

Spread::Cost Spread::cost_after(size_t point, NodeIndex taker) {
  const NodeIndex owner = points_[point].member;
  kept_before_ = kept_;
  first_before_ = first_;
  const Cost before = cost_;
  hand_over(point, taker);
  points_[point].member = owner;
  kept_.swap(kept_before_);
  first_.swap(first_before_);
  return std::exchange(cost_, before);
}

// Sorts the members by load relative to weight, lightest first.
std::vector<NodeIndex> Spread::by_need(std::vector<NodeIndex> takers) const {
  std::stable_sort(takers.begin(), takers.end(), [this](NodeIndex a, NodeIndex b) {
    const int64_t left = kept_[a] * weights_[b], right = kept_[b] * weights_[a];
    return left != right ? left < right : first_[a] * weights_[b] < first_[b] * weights_[a];
  });
  return takers;
}

size_t Spread::even_out(const std::vector<bool>& movable, const std::vector<NodeIndex>& takers, size_t most) {
  size_t moved = 0;
  for (bool found = true; found && moved < most;) {
    found = false;
    size_t best_point = 0;
    NodeIndex best_taker = 0;
    Cost best;
    for (NodeIndex taker : by_need(takers)) {
      for (size_t point = 0; point < points_.size(); ++point) {
        if (!movable[point] || points_[point].member == taker) continue;
        const Cost cost = cost_after(point, taker);
        const bool must = weights_[points_[point].member] == 0;
        if ((!must && !(cost < cost_)) || (found && !(cost < best))) continue;
        found = true;
        best = cost;
        best_point = point;
        best_taker = taker;
      }
      if (found) break;
    }
    if (!found) break;
    hand_over(best_point, best_taker);
    ++moved;
  }
  return moved;
}

}  // namespace node
