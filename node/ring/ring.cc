#include "node/ring/ring.h"

#include <algorithm>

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

Ring::Ring(const Points& points, const std::vector<NodeIndex>& members) : list_of_slot_(kSlots, 0) {
  const size_t numbers = members.empty() ? 0 : *std::max_element(members.begin(), members.end()) + size_t{1};
  // met[m] == p means that member m is already in the preference list of point p.
  std::vector<size_t> met(numbers, points.size());
  lists_.reserve(points.size());
  ends_.reserve(points.size());
  size_t next = 0;  // the first slot that has no preference list yet
  for (size_t start = 0; start < points.size(); ++start) {
    std::vector<NodeIndex> preference_list;
    preference_list.reserve(members.size());
    const auto meet = [&](NodeIndex member) {
      if (met[member] == start) return;
      met[member] = start;
      preference_list.push_back(member);
    };
    // Skip members that are already listed, so that N homes are N different machines (Dynamo §4.3).
    for (size_t step = 0; step < points.size() && preference_list.size() < members.size(); ++step) {
      const size_t point = start + step;
      meet(points[point < points.size() ? point : point - points.size()].member);
    }
    for (NodeIndex member : members) meet(member);
    for (; next <= points[start].slot; ++next) list_of_slot_[next] = static_cast<uint16_t>(lists_.size());
    lists_.push_back(std::move(preference_list));
    ends_.push_back(points[start].slot + 1u);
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
