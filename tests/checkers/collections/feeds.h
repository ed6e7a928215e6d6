// The oracle of the checker `watch`, which tries all ways to give revisions to the writes.
#pragma once

#include <algorithm>
#include <map>
#include <set>

#include "checkers/operations.h"

namespace checkers {

using WritesByRevision = std::map<int64_t, const Operation*>;

// Each watch delivers the first changes from its start on, and no answer shows a revision before its write began, or
// before the write of a lower one began.
inline bool feed_explains(const WritesByRevision& feed, const Operation& answered) {
  int64_t shown = answered.result()["revision"].integer();
  auto next = feed.lower_bound(answered.argument()["from"].integer());
  for (const Value& event : answered.result()["events"].list()) {
    if (next == feed.end() || !(event == Value(List{next->first, next->second->argument()}))) return false;
    shown = next++->first;
  }
  return std::all_of(feed.begin(), feed.upper_bound(shown),
                     [&](const auto& write) { return write.second->invoked < answered.returned; });
}

inline bool some_feed_explains(const std::vector<Operation>& all, size_t next = 0, WritesByRevision feed = {}) {
  if (next == all.size()) return std::ranges::all_of(all, [&](const auto& each) { return feed_explains(feed, each); });
  const Operation& each = all[next];
  if (each.f() == "watch" || each.failed()) return some_feed_explains(all, next + 1, feed);
  std::set<int64_t> revisions;  // an unanswered write matters only at a revision that a watch delivered
  for (const Operation& watch : all) {
    for (const Value& event : watch.result()["events"].list()) revisions.insert(event.list()[0].integer());
  }
  if (each.ok()) revisions = {each.result()["revision"].integer()};
  for (const int64_t revision : revisions) {
    if (!feed.emplace(revision, &each).second) continue;
    if (some_feed_explains(all, next + 1, feed)) return true;
    feed.erase(revision);
  }
  return !each.ok() && some_feed_explains(all, next + 1, feed);
}

}  // namespace checkers
