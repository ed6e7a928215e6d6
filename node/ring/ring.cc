#include "node/ring/ring.h"

#include <algorithm>
#include <utility>

#include "node/base/hash.h"

namespace node {

Slot slot_of(std::string_view key) {
  size_t open = key.find('{');
  if (open != std::string_view::npos) {
    size_t close = key.find('}', open + 1);
    if (close != std::string_view::npos && close > open + 1) key = key.substr(open + 1, close - open - 1);
  }
  return crc16(key) % kSlots;
}

void move_to_front(std::vector<NodeIndex>& list, NodeIndex member) {
  NodeIndex carried = member;
  for (NodeIndex& each : list) {
    std::swap(each, carried);
    if (carried == member) return;
  }
}

Ring::Ring(const Points& points, const std::vector<NodeIndex>& members) : list_of_slot_(kSlots, 0) {
  // A point's list is its owner, and then the list of the next point without that owner, so that N homes are N
  // different machines (Dynamo §4.3). The first lap finds the list with which the second begins. Members without a
  // point stay last.
  std::vector<NodeIndex> list = members;
  lists_.resize(points.size());
  for (const bool keeps : {false, true}) {
    for (size_t point = points.size(); point-- > 0;) {
      move_to_front(list, points[point].member);
      if (keeps) lists_[point] = list;
    }
  }
  ends_.reserve(points.size());
  for (const Point& point : points) {
    std::fill(list_of_slot_.begin() + (ends_.empty() ? 0 : ends_.back()), list_of_slot_.begin() + point.slot + 1,
              static_cast<uint16_t>(ends_.size()));
    ends_.push_back(point.slot + 1u);
  }
  // The slots after the last point belong to the first point, so their entries in list_of_slot_ stay 0.
  if (lists_.empty()) {
    lists_.push_back(members);
    ends_.push_back(kSlots);
  }
}

unsigned Ring::end(Slot slot) const {
  const unsigned end = ends_[list_of_slot_[slot]];
  return end > slot ? end : kSlots;
}

}  // namespace node
