#include "harness/reconcile/models/tree_places.h"

#include <algorithm>

namespace harness::reconcile {

namespace {

bool are_concurrent(const TreeUpdate& a, const TreeUpdate& b) {
  return a.number != b.number && !a.saw[b.number] && !b.saw[a.number];
}

class TreeConflicts {
 public:
  explicit TreeConflicts(const std::vector<TreeUpdate>& known) : known_(known) {
    for (const TreeUpdate& update : known) (update.removes() ? removals_ : placements_).push_back(&update);
    for (const TreeUpdate* each : placements_) ancestors_[each->node].set(each->node);
    for (bool grew = true; std::exchange(grew, false);) {
      for (const TreeUpdate* each : placements_) {
        Nodes& above = ancestors_[each->node];
        const Nodes more = above | ancestors_[each->parent];
        grew |= std::exchange(above, more) != more;
      }
    }
  }

  std::map<size_t, Places> places() const {
    std::map<size_t, Places> places;
    for (const auto& entry : ancestors_) {
      if (entry.first != kRootNode) places[entry.first].parents = parents_of(entry.first);
    }
    Nodes at_risk, gone;
    for (const TreeUpdate* removal : removals_) {
      at_risk |= possibly_removed(*removal, places);
      gone |= certainly_removed(*removal);
    }
    // A tree may hide an orphan, restore its ancestors, or give it another parent.
    for (auto& [node, place] : places) {
      if (at_risk[node]) place = {gone[node] ? Nodes() : ~Nodes(), true};
    }
    // Whatever happened before, nothing conflicts with an update that saw all others.
    if (!known_.empty() && !known_.back().removes() && known_.back().saw.count() + 1 == known_.size())
      places[known_.back().node] = {Nodes().set(known_.back().parent), false};
    return places;
  }

 private:
  bool may_be_below(size_t node, size_t top) const { return ancestors_.at(node)[top]; }

  // The concurrent updates among the nodes that could form a cycle with this one. Only these can make a tree undo one
  // of its moves.
  Updates cycle_conflicts(size_t node) const {
    const Nodes& above = ancestors_.at(node);
    std::vector<const TreeUpdate*> related;
    for (const TreeUpdate& each : known_) {
      if (above[each.node] && may_be_below(each.node, node)) related.push_back(&each);
    }
    Updates conflicts;
    if (std::ranges::all_of(related, [node](const TreeUpdate* each) { return each->node == node; })) return conflicts;
    for (const TreeUpdate* one : related)
      conflicts[one->number] =
          std::ranges::any_of(related, [one](auto* other) { return are_concurrent(*one, *other); });
    return conflicts;
  }

  // The parents that no later move has replaced. To break a cycle, a tree may also use an earlier one or the root,
  // until the node is moved by someone who saw the whole conflict.
  Nodes parents_of(size_t node) const {
    const Updates conflicts = cycle_conflicts(node);
    Updates replaced;
    bool settled = false;
    for (const TreeUpdate* each : placements_) {
      if (each->node != node || each->stays) continue;
      replaced |= each->saw;
      settled |= (conflicts & ~each->saw).none();
    }
    Nodes parents;
    parents[kRootNode] = !settled;
    for (const TreeUpdate* each : placements_) {
      if (each->node == node && !(settled && replaced[each->number])) parents.set(each->parent);
    }
    return parents;
  }

  // What the author removed. If anything is concurrent with the removal, a tree may decide that it happened at another
  // point, or undo earlier moves. Then a node is only safe if it left by a move that all those authors saw.
  Nodes possibly_removed(const TreeUpdate& removal, const std::map<size_t, Places>& places) const {
    Updates common_past = removal.saw;
    for (const TreeUpdate& each : known_) {
      if (are_concurrent(removal, each)) common_past &= each.saw;
    }
    std::map<size_t, Updates> replaced;
    for (const TreeUpdate* each : placements_) {
      if (common_past[each->number] && !each->stays) replaced[each->node] |= each->saw;
    }
    Nodes nodes = removal.removed;
    for (Nodes before; std::exchange(before, nodes) != nodes;) {
      for (const TreeUpdate* each : placements_) {
        if (nodes[each->parent] && (!replaced[each->node][each->number] || places.at(each->node).parents[each->parent]))
          nodes.set(each->node);
      }
    }
    return nodes;
  }

  Nodes certainly_removed(const TreeUpdate& removal) const {
    const auto may_restore = [&](const TreeUpdate* each) {
      return are_concurrent(removal, *each) && may_be_below(each->node, removal.node);
    };
    if (std::ranges::any_of(placements_, may_restore)) return {};
    // After a conflict, another removal may turn out to cancel the move that brought a descendant here.
    const bool alone = removals_.size() == 1 ||
                       std::ranges::none_of(known_, [&](const auto& other) { return are_concurrent(removal, other); });
    return alone ? removal.removed : Nodes().set(removal.node);
  }

  const std::vector<TreeUpdate>& known_;
  std::vector<const TreeUpdate*> placements_;  // additions and moves
  std::vector<const TreeUpdate*> removals_;
  std::map<size_t, Nodes>
      ancestors_;  // the node itself, and all that is above it by any mix of past and present parents
};

}  // namespace

std::map<size_t, Places> places_after(const std::vector<TreeUpdate>& known) { return TreeConflicts(known).places(); }

}  // namespace harness::reconcile
