// Computes where each node of a tree may be, given the updates that a replica knows. Published trees resolve conflicts
// in many ways, so a node that is involved in one gets every place that any of them could give it.
#pragma once

#include <bitset>
#include <map>
#include <vector>

#include "harness/reconcile/base/history.h"

namespace harness::reconcile {

inline constexpr size_t kRootNode = 0;
inline constexpr size_t kMaxNode = kMostUpdates - 1;
using Nodes = std::bitset<kMaxNode + 1>;

struct TreeUpdate {
  size_t number = 0;
  Updates saw = {};
  size_t node = 0;
  size_t parent = kRootNode;  // of an addition or a move
  bool stays = false;         // a move to the parent that the node already had, which a program may ignore
  Nodes removed = {};         // for a removal: the node and all that its author saw below it

  bool removes() const { return removed[node]; }
};

struct Places {
  Nodes parents;  // none: the node must not be shown
  bool may_be_absent = false;
};

// `known` is in the order of the history, and has all that its updates saw. The result has every node that they added.
std::map<size_t, Places> places_after(const std::vector<TreeUpdate>& known);

}  // namespace harness::reconcile
