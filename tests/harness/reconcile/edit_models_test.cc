// Compares the models of lists and trees with brute force.
#include <gtest/gtest.h>

#include <random>

#include "harness/reconcile/models/edit_model.h"
#include "harness/reconcile/models/list_order.h"
#include "harness/reconcile/models/tree_places.h"

namespace harness::reconcile {
namespace {

bool some_order_has(const std::vector<std::string>& reads) {
  std::string order = "abcde";
  const auto agrees = [&order](const std::string& read) {
    return std::ranges::is_sorted(read, {}, [&order](char c) { return order.find(c); });
  };
  while (!std::ranges::all_of(reads, agrees)) {
    if (!std::ranges::next_permutation(order).found) return false;
  }
  return true;
}

TEST(ListOrder, FindsATrueCycleExactlyIfNoPermutationAgreesWithAllReads) {
  std::mt19937 random;
  int long_cycles = 0;
  for (int round = 0; round < 2000; ++round) {
    ListOrder order;
    std::vector<std::string> reads;
    std::vector<ListOrder::Fact> cycle;
    while (cycle.empty()) {
      std::string& read = reads.emplace_back("abcde");
      std::ranges::shuffle(read, random);
      read.resize(2 + random() % 3);
      const auto elements = characters_of(read);
      cycle = order.add({elements.begin(), elements.end()}, read);
      ASSERT_EQ(cycle.empty(), some_order_has(reads)) << testing::PrintToString(reads);
    }
    for (size_t i = 0; i < cycle.size(); ++i) {
      const auto& [first, second, read] = cycle[i];
      ASSERT_NE(read.find(second, read.find(first)), std::string::npos);
      ASSERT_EQ(second, cycle[(i + 1) % cycle.size()].first);
    }
    long_cycles += cycle.size() > 2;
  }
  EXPECT_GT(long_cycles, 50);
}

TEST(TextModel, CountsIndexesInTheDeclaredUnit) {
  using enum Features::TextUnit;
  for (const auto& [unit, size] : {std::pair(kCodePoints, 1), {kUtf16, 2}, {kUtf8, 4}}) {
    const auto model = make_model({.kind = "text", .features = {.text_unit = unit}});
    Json shown = "a😀😁";
    const Json operation = {{"op", "delete"}, {"index", 2}, {"length", 1}};
    EXPECT_EQ(dynamic_cast<EditModel&>(*model).perform(operation, "r1", {}, shown).request,
              (Json{{"op", "delete"}, {"index", 1 + size}, {"length", size}}));
  }
}

// A tree that applies one update after the other, and skips a move that would make a cycle.
struct SerialTree {
  enum Removal { kToTrash, kBlocksMoves, kForEver } removal;
  std::map<size_t, size_t> parents = {};
  static constexpr size_t kTrash = 99;

  bool is_below(size_t node, size_t top) const {
    return node == top || (parents.contains(node) && is_below(parents.at(node), top));
  }
  void apply(const TreeUpdate& update) {
    const size_t parent = update.removes() ? kTrash : update.parent;
    const bool moves = !update.removes() && parents.contains(update.node);
    if (moves && removal != kToTrash && (update.stays || is_below(update.node, kTrash))) return;
    if (moves && removal == kBlocksMoves && is_below(parent, kTrash)) return;
    if (!is_below(parent, update.node)) parents[update.node] = parent;
  }
};

// Three additions and then random updates, each of which sees its predecessors with the given probability. Their
// order is that of their timestamps, so the histories together cover the ways in which a conflict can be decided.
std::vector<TreeUpdate> tree_history(std::mt19937& random, SerialTree::Removal removal, unsigned percent) {
  std::vector<TreeUpdate> updates;
  for (size_t nodes = 0; updates.size() < 10;) {
    TreeUpdate next{.number = updates.size(), .node = 1 + random() % (nodes + 1), .parent = random() % (nodes + 1)};
    for (const TreeUpdate& each : updates) {
      if (each.number < 3 || random() % 100 < percent) next.saw |= Updates(each.saw).set(each.number);
    }
    SerialTree seen{removal};
    for (const TreeUpdate& each : updates) {
      if (next.saw[each.number]) seen.apply(each);
    }
    const bool adds = next.node > nodes, removes = !adds && random() % 6 == 0;
    if (!adds && (nodes < 3 || !seen.is_below(next.node, kRootNode))) continue;
    if (!seen.is_below(next.parent, kRootNode) || seen.is_below(next.parent, next.node)) continue;
    for (size_t node = 1; removes && node <= nodes; ++node) next.removed[node] = seen.is_below(node, next.node);
    next.stays = !adds && seen.parents[next.node] == next.parent;
    nodes += adds;
    updates.push_back(next);
  }
  return updates;
}

testing::Message describe(size_t node, const SerialTree& tree, const std::vector<TreeUpdate>& updates) {
  testing::Message text;
  text << "node " << node << " in a tree of sort " << tree.removal << ", after:";
  for (const TreeUpdate& each : updates) {
    text << "\n"
         << each.node << " to " << (each.removes() ? SerialTree::kTrash : each.parent) << ", saw "
         << std::bitset<10>(each.saw.to_ulong());
  }
  return text;
}

TEST(TreePlaces, AllowWhatSerialTreesShowAndNothingElseIfNothingIsConcurrent) {
  std::mt19937 random;
  for (int round = 0; round < 12'000; ++round) {
    const bool sequential = round % 10 == 0;
    SerialTree tree{static_cast<SerialTree::Removal>(round % 3)};
    std::vector<TreeUpdate> known;
    for (const TreeUpdate& update : tree_history(random, tree.removal, sequential ? 100 : 40)) {
      tree.apply(known.emplace_back(update));
      for (const auto& [node, places] : places_after(known)) {
        const bool lives = tree.is_below(node, kRootNode);
        ASSERT_TRUE(lives ? places.parents[tree.parents[node]] : places.may_be_absent) << describe(node, tree, known);
        if (!sequential) continue;
        ASSERT_EQ(places.parents.count(), lives ? 1 : 0) << describe(node, tree, known);
        ASSERT_EQ(places.may_be_absent, !lives) << describe(node, tree, known);
      }
    }
  }
}

}  // namespace
}  // namespace harness::reconcile
