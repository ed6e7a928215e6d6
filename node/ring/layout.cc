#include "node/ring/layout.h"

#include <algorithm>
#include <optional>

#include "node/base/contains.h"

namespace node {

namespace {

using Nodes = std::vector<NodeIndex>;

// `more` has no node twice, so only the few nodes that were there before are searched.
void add_missing(Nodes& nodes, const Nodes& more) {
  const auto before = std::ssize(nodes);
  for (NodeIndex node : more) {
    if (std::count(nodes.begin(), nodes.begin() + before, node) == 0) nodes.push_back(node);
  }
}

bool same_set(const Nodes& a, const Nodes& b) {
  return a.size() == b.size() && std::all_of(a.begin(), a.end(), [&](NodeIndex node) { return contains(b, node); });
}

Placement place(const Nodes& before, const Nodes& after, const RoutingTable& table) {
  const auto owners = [&](const Nodes& preference_list, int replicas) {
    const size_t count = std::min(static_cast<size_t>(replicas), preference_list.size());
    return Nodes(preference_list.begin(), preference_list.begin() + static_cast<std::ptrdiff_t>(count));
  };
  const bool other_n = table.changes_quorums() && table.next_quorums.n != table.replicas;
  const int n_after = other_n ? table.next_quorums.n : table.replicas;
  Placement placement;
  placement.preference_list.reserve(std::max(before.size(), after.size()) + static_cast<size_t>(table.replicas));
  placement.owners.push_back(owners(before, table.replicas));
  placement.preference_list = placement.owners[0];
  if ((before != after || other_n) && !same_set(placement.owners[0], owners(after, n_after))) {
    placement.owners.push_back(owners(after, n_after));
    if (other_n) placement.quorums = {{table.replicas, table.read_quorum, table.write_quorum}, table.next_quorums};
    add_missing(placement.preference_list, placement.owners[1]);
  }
  placement.homes = placement.preference_list.size();
  add_missing(placement.preference_list, after);  // leaving members are not used as fallbacks
  return placement;
}

}  // namespace

bool Placement::is_home(NodeIndex node) const {
  const auto fallbacks = preference_list.begin() + static_cast<std::ptrdiff_t>(homes);
  return std::find(preference_list.begin(), fallbacks, node) != fallbacks;
}

// Returns the quorum size for the replica set owners[set]. While N changes, the old and the new set differ in size, and
// the requested quorum `asked` applies to the larger set. For a set with d fewer nodes, R and W are each lowered by
// about d/2, and by d in total, so reads and writes still overlap. They are never lowered below that set's configured R
// and W.
size_t Placement::needed(size_t set, size_t asked, bool writes) const {
  const size_t size = owners[set].size();
  if (quorums.empty()) return std::min(asked, size);
  const size_t fewer = std::max(owners[0].size(), owners[1].size()) - size;
  const size_t share = writes ? (fewer + 1) / 2 : fewer / 2;
  const auto usual = static_cast<size_t>(writes ? quorums[set].w : quorums[set].r);
  return std::min(std::max(asked - std::min(asked, share), std::min(asked, usual)), size);
}

Layout::Layout(const RoutingTable& table, Directory& directory) {
  Nodes before, after, number_of_place;
  for (size_t place = 0; place < table.members.size(); ++place) {
    const Member& member = table.members[place];
    number_of_place.push_back(directory.add(member.name));
    if (member.before()) before.push_back(static_cast<NodeIndex>(place));
    if (member.after()) after.push_back(static_cast<NodeIndex>(place));
  }
  const Ring old(table.points, before);
  std::optional<Ring> next;
  if (table.in_transition() || before != after) {
    next.emplace(table.in_transition() ? table.next : table.points, after);
  }
  const Ring& young = next ? *next : old;
  Nodes list_before, list_after;
  const auto fill = [&](const Ring& ring, Slot slot, Nodes& nodes) {
    nodes.clear();
    for (NodeIndex place : ring.preference_list(slot)) nodes.push_back(number_of_place[place]);
  };
  placements_.clear();
  kept_.resize(directory.size());
  placements_.reserve(table.points.size() + table.next.size() + 2);
  // Each iteration covers a range of slots that share their preference lists.
  for (unsigned begin = 0, end = 0; begin < kSlots; begin = end) {
    const auto slot = static_cast<Slot>(begin);
    end = std::min(old.end(slot), young.end(slot));
    std::fill(placement_of_slot_.begin() + begin, placement_of_slot_.begin() + end,
              static_cast<uint16_t>(placements_.size()));
    fill(old, slot, list_before);
    fill(young, slot, list_after);
    Placement& placement = placements_.emplace_back(place(list_before, list_after, table));
    placement.begin = begin;
    placement.end = end;
    const Nodes& owners = placement.owners.front();
    for (size_t i = 0; i < owners.size(); ++i) {
      if (owners[i] >= kept_.size()) continue;  // the owner is kNobody, because the Directory was full
      const int slots = static_cast<int>(end - begin);
      kept_[owners[i]].slots += slots;
      if (i == 0) kept_[owners[i]].first += slots;
    }
  }
}

int Layout::slots_kept(NodeIndex node, bool first_only) const {
  if (node >= kept_.size()) return 0;
  return first_only ? kept_[node].first : kept_[node].slots;
}

}  // namespace node
