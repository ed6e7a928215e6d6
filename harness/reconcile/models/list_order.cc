#include "harness/reconcile/models/list_order.h"

#include <algorithm>
#include <cassert>
#include <deque>

namespace harness::reconcile {

std::vector<ListOrder::Fact> ListOrder::add(const Elements& read, const std::string& reader) {
  reads_.emplace_back(read, reader);
  for (size_t i = 1; i < read.size(); ++i) {
    if (!next_[read[i - 1]].insert(read[i]).second) continue;
    const Elements back = path(read[i], read[i - 1]);
    if (back.empty()) continue;
    std::vector<Fact> cycle = facts_along(back);
    cycle.insert(cycle.begin(), {read[i - 1], read[i], reader});
    return cycle;
  }
  return {};
}

// A shortest path with both its ends, or nothing.
ListOrder::Elements ListOrder::path(const std::string& from, const std::string& to) const {
  std::map<std::string, std::string> previous;
  for (std::deque<std::string> queue{from}; !queue.empty(); queue.pop_front()) {
    const auto edges = next_.find(queue.front());
    if (edges == next_.end()) continue;
    for (const std::string& next : edges->second) {
      if (previous.emplace(next, queue.front()).second) queue.push_back(next);
    }
  }
  if (!previous.contains(to)) return {};
  Elements found{to};
  while (found.back() != from) found.push_back(previous[found.back()]);
  return {found.rbegin(), found.rend()};
}

// Each fact covers as much of the path as a single read proves.
std::vector<ListOrder::Fact> ListOrder::facts_along(const Elements& path) const {
  std::vector<Fact> facts;
  for (size_t from = 0, to = path.size() - 1; from + 1 < path.size();) {
    assert(from < to);  // neighbours on the path were neighbours in a read
    const auto proof = std::ranges::find_if(reads_, [&](const auto& read) {
      return std::find(std::ranges::find(read.first, path[from]), read.first.end(), path[to]) != read.first.end();
    });
    if (proof == reads_.end()) {
      --to;
    } else {
      facts.push_back({path[from], path[to], proof->second});
      from = to;
      to = path.size() - 1;
    }
  }
  return facts;
}

}  // namespace harness::reconcile
