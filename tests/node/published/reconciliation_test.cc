// Measures how much data each conflict resolution strategy loses, and compares that with published results:
// - With last-write-wins, a set that several clients change at once loses 30 to 70 % of the acknowledged additions,
//   even with R=W=N. If clients merge siblings, it loses none (K. Kingsbury, "Jepsen: Riak", 2013).
// - Merging carts by union loses no addition, but removed items come back (DeCandia et al., SOSP 2007, section 4.4).
// - An observed-remove cart has neither problem.
#include <iomanip>
#include <iostream>
#include <optional>
#include <set>
#include <sstream>

#include "harness/base/random.h"
#include "tests/node/sim/cluster.h"

namespace node::sim {
namespace {

using Elements = std::set<std::string>;

Elements split(const std::string& list) {
  Elements elements;
  std::istringstream in(list);
  for (std::string element; std::getline(in, element, ',');) elements.insert(element);
  return elements;
}
std::string join(const Elements& elements) {
  std::string list;
  for (const std::string& element : elements) list += (list.empty() ? "" : ",") + element;
  return list;
}

// A client that adds elements to one set by read-modify-write. The client either writes blindly with SET, so that the
// last write wins, or merges the siblings and writes with VPUT and the context of its read.
class SetClient {
 public:
  SetClient(Cluster& t, int node, bool siblings) : t_(t), node_(node), siblings_(siblings) {}

  // Takes the next step if the last request was answered. Returns false once all elements are added.
  bool go_on(int additions) {
    if (ticket_) {
      const Answer* answer = t_.answered(*ticket_);
      if (answer == nullptr) return true;
      ticket_.reset();
      if (writing_) {
        EXPECT_TRUE(answer->ok()) << *answer;
        acknowledged.insert(element_);
        writing_ = false;
      } else {
        write(*answer);
        return true;
      }
    }
    if (begun_ == additions) return false;
    element_ = World::name(node_) + "-" + std::to_string(++begun_);
    ticket_ = t_.submit(node_, {siblings_ ? "VGET" : "GET", "set"}, client());
    return true;
  }

  Elements acknowledged;

 private:
  ClientId client() const { return static_cast<ClientId>(100 + node_); }
  void write(const Answer& read) {
    Elements elements;
    if (siblings_) {
      for (const std::string& sibling : read.texts(1)) elements.merge(split(sibling));
    } else if (!read.null()) {
      elements = split(read.text);
    }
    elements.insert(element_);
    writing_ = true;
    Words words = {siblings_ ? "VPUT" : "SET", "set", join(elements)};
    if (siblings_) words.insert(words.end(), {"CTX", read.elements.front().text});
    ticket_ = t_.submit(node_, std::move(words), client());
  }

  Cluster& t_;
  const int node_;
  const bool siblings_;
  std::optional<World::Ticket> ticket_;
  bool writing_ = false;
  int begun_ = 0;
  std::string element_;
};

// The percentage of five clients' acknowledged additions that are missing from the final set.
double lost_additions(bool siblings, int read_quorum, int write_quorum) {
  Cluster t({.nodes = 5, .seed = 3, .read_quorum = read_quorum, .write_quorum = write_quorum});
  std::vector<SetClient> clients;
  for (int node = 0; node < t.size(); ++node) clients.emplace_back(t, node, siblings);
  bool busy = true;
  while (busy) {
    busy = false;
    for (SetClient& client : clients) busy |= client.go_on(40);
    t.run_for(100us);
  }
  EXPECT_TRUE(t.settle());
  Elements there;
  for (const std::string& value : t.vget(0, "set").values) there.merge(split(value));
  size_t acknowledged = 0, lost = 0;
  for (const SetClient& client : clients) {
    acknowledged += client.acknowledged.size();
    for (const std::string& element : client.acknowledged) lost += there.count(element) == 0;
  }
  EXPECT_EQ(acknowledged, 200u);
  return 100.0 * static_cast<double>(lost) / static_cast<double>(acknowledged);
}

// Counts the additions that last-write-wins loses.
TEST(PublishedLosses, SLOW_LastWriteWinsLosesTensOfPerCentOfConcurrentAdditionsAndMergedSiblingsNone) {
  const double blind = lost_additions(false, 2, 2), blind_all = lost_additions(false, 3, 3);
  const double merged = lost_additions(true, 2, 2);
  std::cout << std::fixed << std::setprecision(1) << "acknowledged additions lost\n"
            << "  last write wins, R=W=2: measured " << blind << " %, published 30 to 70 %\n"
            << "  last write wins, R=W=3: measured " << blind_all << " %, published 30 to 70 %\n"
            << "  siblings, merged:       measured " << merged << " %, published 0 %\n";
  EXPECT_GT(blind, 30);
  EXPECT_GT(blind_all, 30);
  EXPECT_EQ(merged, 0);
}

// Counts the items that carts lose, and the removed items that reappear. Each cart is edited six times on each side of
// a partition, and read after the partition heals.
struct Edits {
  int kept = 0;     // items that nobody removed
  int lost = 0;     // kept items that are missing at the end
  int removed = 0;  // items removed, and not added again
  int back = 0;     // removed items that are present at the end
};

void edit_on_both_sides(Merge merge, uint64_t seed, Edits& edits) {
  Cluster t({.nodes = 5, .seed = seed, .merge = merge});
  Random random(seed);
  uint64_t seq = 0;
  const std::string key = "cart";
  std::set<std::string> added, removed;
  std::set<std::string> shown[2];
  const auto add = [&](int node, std::set<std::string>& side) {
    const std::string item = "item" + std::to_string(++seq);
    ASSERT_TRUE(t.cart_add(node, key, item, 1, {"s", seq}).ok());
    added.insert(item);
    side.insert(item);
  };
  for (int i = 0; i < 4; ++i) add(0, shown[0]);
  ASSERT_TRUE(t.settle());
  shown[1] = shown[0];
  t.partition({0, 1}, {2, 3, 4});
  t.let_suspect();
  for (int i = 0; i < 12; ++i) {
    const int side = i % 2, node = side == 0 ? 0 : 2;
    if (shown[side].empty() || random.chance(60)) {
      add(node, shown[side]);
      continue;
    }
    auto item = std::next(shown[side].begin(), static_cast<std::ptrdiff_t>(random.below(shown[side].size())));
    ASSERT_TRUE(t.cart_remove(node, key, *item).ok());
    removed.insert(*item);
    shown[side].erase(item);
  }
  t.heal();
  ASSERT_TRUE(t.settle());
  const std::map<std::string, int64_t> cart = t.cart(0, key);
  for (const std::string& item : added) {
    const bool gone = removed.count(item) > 0, there = cart.count(item) > 0;
    ++(gone ? edits.removed : edits.kept);
    if (gone && there) ++edits.back;
    if (!gone && !there) ++edits.lost;
  }
}

TEST(PublishedLosses, SLOW_AUnionCartLosesNothingButItemsComeBackAndAnObservedRemoveCartDoesNeither) {
  constexpr int kSeeds = 25;
  const auto per_cent = [](int part, int whole) { return 100.0 * part / whole; };
  std::map<Merge, Edits> seen;
  for (Merge merge : {Merge::kLastWriteWins, Merge::kUnion, Merge::kObservedRemove}) {
    Edits& edits = seen[merge];
    for (uint64_t seed = 1; seed <= kSeeds; ++seed) edit_on_both_sides(merge, seed, edits);
    std::cout << std::fixed << std::setprecision(1) << "  " << std::setw(16) << std::left << name_of(merge) << "lost "
              << per_cent(edits.lost, edits.kept) << " % of " << edits.kept << " items, back "
              << per_cent(edits.back, edits.removed) << " % of " << edits.removed << " removed ones\n";
  }
  EXPECT_GT(per_cent(seen[Merge::kLastWriteWins].lost, seen[Merge::kLastWriteWins].kept), 20);
  EXPECT_EQ(seen[Merge::kUnion].lost, 0);
  EXPECT_GT(per_cent(seen[Merge::kUnion].back, seen[Merge::kUnion].removed), 20);
  EXPECT_EQ(seen[Merge::kObservedRemove].lost, 0);
  EXPECT_EQ(seen[Merge::kObservedRemove].back, 0);
}

}  // namespace
}  // namespace node::sim
