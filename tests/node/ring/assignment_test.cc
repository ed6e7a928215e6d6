// Tests how ring positions are assigned to members: balance, weights, and how much data moves when members join or
// leave.
#include "node/ring/assignment.h"

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include <algorithm>
#include <set>

#include "node/ring/balance.h"
#include "node/ring/rebalance.h"
#include "node/ring/routing_table.h"
#include "node/ring/spread.h"
#include "tests/generators.h"

namespace node {
namespace {

constexpr RingKind kEqual{RingKind::Cut::kEqual, RingKind::kPartitions};
constexpr RingKind kTokens{RingKind::Cut::kTokens, 64};

// Tokens are derived from the members' names, so each prefix gives a different ring.
RoutingTable cluster(const RingKind& kind, int members, std::vector<int> weights = {},
                     const std::string& prefix = "n") {
  Options options;
  options.ring = kind;
  for (int i = 0; i < members; ++i) {
    const int weight = weights.empty() ? Member::kOrdinary : weights[static_cast<size_t>(i)];
    options.peers.push_back({prefix + std::string(i < 9 ? "0" : "") + std::to_string(i + 1), "-", weight});
  }
  return RoutingTable::first(options);
}

void join(RoutingTable& table, const std::string& name, int weight = Member::kOrdinary) {
  table.members.push_back({name, "-", Member::State::kJoining, weight});
  table.begin_change();
}

void leave(RoutingTable& table, size_t place) {
  table.members[place].state = Member::State::kLeaving;
  table.begin_change();
}

std::set<NodeIndex> homes(const Ring& ring, int slot, size_t replicas) {
  const std::vector<NodeIndex>& preference_list = ring.preference_list(static_cast<Slot>(slot));
  return {preference_list.begin(),
          preference_list.begin() + static_cast<std::ptrdiff_t>(std::min(replicas, preference_list.size()))};
}

std::vector<NodeIndex> places(const RoutingTable& table, bool after) {
  std::vector<NodeIndex> list;
  for (size_t place = 0; place < table.members.size(); ++place) {
    const Member& member = table.members[place];
    if (after ? member.after() : member.before()) list.push_back(static_cast<NodeIndex>(place));
  }
  return list;
}

// Returns how many slots each member gains through the membership change in `table`.
std::map<NodeIndex, int> copies_moved(const RoutingTable& table) {
  const Ring before(table.points, places(table, false)), after(table.next, places(table, true));
  std::map<NodeIndex, int> moved;
  for (int slot = 0; slot < kSlots; ++slot) {
    const std::set<NodeIndex> had = homes(before, slot, 3);
    for (NodeIndex home : homes(after, slot, 3)) {
      if (had.count(home) == 0) ++moved[home];
    }
  }
  return moved;
}

std::string sorted_and_distinct(const Points& points) {
  for (size_t i = 1; i < points.size(); ++i) {
    if (points[i - 1].slot >= points[i].slot) return "point " + std::to_string(i) + " is not behind the one before";
  }
  return points.empty() ? "no points" : "";
}

// A slot's N replicas are on N different machines, although consecutive virtual nodes
// on the ring often belong to the same machine.
TEST(Assignment, EveryKindGivesEverySlotNDistinctHomes) {
  for (const RingKind& kind : {kTokens, RingKind{RingKind::Cut::kTokens, 1}, kEqual}) {
    for (int members : {3, 4, 5, 10, 30}) {
      const RoutingTable table = cluster(kind, members);
      EXPECT_EQ(sorted_and_distinct(table.points), "") << kind.to_string();
      const Ring ring(table.points, places(table, false));
      for (int slot = 0; slot < kSlots; slot += 7) ASSERT_EQ(homes(ring, slot, 3).size(), 3u) << kind.to_string();
    }
  }
}

// A member of twice the weight owns twice as many slots, within 15 %.
TEST(Assignment, SharesAreInProportionToWeights) {
  const std::vector<int> weights = {100, 50, 200, 100, 150, 100, 100, 300, 100, 100};
  for (const RingKind& kind : {RingKind{RingKind::Cut::kTokens, 1024}, RingKind{RingKind::Cut::kEqual, 1024}}) {
    const Balance balance = balance_of(cluster(kind, 10, weights));
    for (size_t i = 0; i < weights.size(); ++i) {
      EXPECT_NEAR(balance.first[i] / (1.0 * kSlots) * 1300 / weights[i], 1, 0.15)
          << kind.to_string() << " member " << i;
      // Only rings of equal partitions are checked here. On a token ring, members with a high weight hold fewer
      // replicas than their weight implies, because a member holds at most one replica of each slot.
      if (kind.cut == RingKind::Cut::kEqual) {
        EXPECT_NEAR(balance.kept[i] / (3.0 * kSlots) * 1300 / weights[i], 1, 0.15) << " member " << i;
      }
    }
  }
}

// With only 64 tokens per member a single ring can be off by more than 15 %, so this averages
// over many rings.
TEST(Assignment, SharesOf64TokensAreInProportionToWeightsAsAMeanOfRings) {
  const std::vector<int> weights = {100, 50, 200, 100, 150};
  constexpr int kRings = 20;
  std::vector<double> shares(weights.size());
  for (int ring = 0; ring < kRings; ++ring) {
    const Balance balance = balance_of(cluster(kTokens, 5, weights, std::string(1, static_cast<char>('a' + ring))));
    for (size_t i = 0; i < weights.size(); ++i) shares[i] += balance.first[i] / (1.0 * kSlots) / kRings;
  }
  for (size_t i = 0; i < weights.size(); ++i) EXPECT_NEAR(shares[i] * 600 / weights[i], 1, 0.15) << "member " << i;
}

// On a ring of equal-sized partitions, the mean share per member is at least 98 % of
// the largest share.
TEST(Assignment, EqualPartitionsAreBalancedToTwoPercent) {
  for (int members : {5, 7, 10, 12}) EXPECT_GE(balance_of(cluster(kEqual, members)).efficiency, 0.98) << members;
}

// With 64 tokens per member, the mean share per member is at least 90 % of the
// largest share. More members or fewer tokens give a worse balance (see `bin/bench ring`).
TEST(Assignment, TokensAreBalancedToATenthWhereThereAreManyForEachMember) {
  constexpr int kRings = 20;
  const auto efficiency = [](const RingKind& kind, int members) {
    double sum = 0;
    for (int ring = 0; ring < kRings; ++ring) {
      sum += balance_of(cluster(kind, members, {}, std::string(1, static_cast<char>('a' + ring)))).efficiency;
    }
    return sum / kRings;
  };
  EXPECT_GE(efficiency(kTokens, 5), 0.9);
  const double few = efficiency({RingKind::Cut::kTokens, 16}, 30);
  EXPECT_GT(few, 0.7);
  EXPECT_LT(few, 0.85);
  EXPECT_GE(balance_of(cluster(kEqual, 30)).efficiency, 0.94);
}

// On a join, data moves only to the new member. Its share varies more on a token ring
// than on a ring of equal-sized partitions.
TEST(Assignment, ANewTokenMemberTakesItsShareAndNothingElseMoves) {
  for (int members = 4; members <= 10; ++members) {
    RoutingTable table = cluster(kTokens, members);
    join(table, "x");
    const std::map<NodeIndex, int> moved = copies_moved(table);
    ASSERT_EQ(moved.size(), 1u);
    EXPECT_EQ(moved.begin()->first, members);
    EXPECT_NEAR(moved.begin()->second, 3.0 * kSlots / (members + 1), 0.35 * 3 * kSlots / (members + 1)) << members;
  }
}

// A node that joins S members gets 1/(S+1) of the copies, within 20 %, on average
// over many rings.
TEST(Assignment, ANewTokenMemberTakesItsShareToAFifthAsAMeanOfRings) {
  constexpr int kRings = 10;
  for (int members = 4; members <= 10; members += 2) {
    double sum = 0;
    for (int ring = 0; ring < kRings; ++ring) {
      RoutingTable table = cluster(kTokens, members, {}, std::string(1, static_cast<char>('a' + ring)));
      join(table, "x");
      sum += copies_moved(table).at(static_cast<NodeIndex>(members));
    }
    const double fair = 3.0 * kSlots / (members + 1);
    EXPECT_NEAR(sum / kRings, fair, 0.2 * fair) << members;
  }
}

// A node that joins S members gets 1/(S+1) of the copies, within 20 %.
TEST(Assignment, ANewMemberOfAnEqualRingStealsItsShareAndKeepsTheBalance) {
  for (int members = 4; members <= 12; ++members) {
    RoutingTable table = cluster(kEqual, members);
    join(table, "x");
    const std::map<NodeIndex, int> moved = copies_moved(table);
    int all = 0;
    for (const auto& [to, copies] : moved) all += copies;
    const double fair = 3.0 * kSlots / (members + 1);
    EXPECT_NEAR(moved.at(static_cast<NodeIndex>(members)), fair, 0.2 * fair) << members;
    EXPECT_LT(all, 1.2 * fair) << members << " members: little moves beside what the newcomer gets";
    table.end_change();
    EXPECT_GE(balance_of(table).efficiency, 0.95) << members;
  }
}

TEST(Assignment, WhoLeavesOwnsNothingAfterwardsAndTheOthersStayBalanced) {
  for (int members = 4; members <= 12; ++members) {
    RoutingTable table = cluster(kEqual, members);
    leave(table, 1);
    EXPECT_TRUE(table.in_transition());
    table.end_change();
    EXPECT_FALSE(table.in_transition());
    EXPECT_EQ(table.members[1].state, Member::State::kLeft);
    for (const Point& point : table.points) ASSERT_NE(point.member, 1);
    EXPECT_GE(balance_of(table).efficiency, 0.93) << members;
  }
}

// Ten members join one by one and three leave, which must not let the balance drift.
TEST(Assignment, AnEqualRingStaysBalancedThroughManyChanges) {
  RoutingTable table = cluster(kEqual, 3);
  for (int i = 0; i < 10; ++i) {
    join(table, "x" + std::to_string(i));
    table.end_change();
  }
  for (size_t place : {0u, 5u, 9u}) {
    leave(table, place);
    table.end_change();
  }
  EXPECT_EQ(sorted_and_distinct(table.points), "");
  EXPECT_EQ(table.points.size(), static_cast<size_t>(RingKind::kPartitions));
  EXPECT_GE(balance_of(table).efficiency, 0.95);
}

TEST(Assignment, WhoCameAndWentTakesNothingWithIt) {
  const RoutingTable before = cluster(kTokens, 5);
  RoutingTable table = before;
  join(table, "x");
  table.end_change();
  leave(table, 5);
  table.end_change();
  EXPECT_EQ(table.points, before.points);
}

// ---- Rebalancing: moving ring positions to even out the load

TEST(Spread, MovesPointsOffAHotMember) {
  const RoutingTable table = cluster(kTokens, 5);
  // A few ranges of n01 carry half of all the load.
  std::vector<uint32_t> loads;
  int hot = 0;
  for (const Point& point : table.points) loads.push_back(point.member == 0 && ++hot <= 8 ? 400 : 10);
  Spread spread(table.points, std::vector<int>(5, Member::kOrdinary), 3, loads);
  const auto hottest = [&] {
    int64_t most = 0;
    for (NodeIndex member = 0; member < 5; ++member) most = std::max(most, spread.load(member));
    return most;
  };
  const int64_t before = hottest();
  EXPECT_EQ(spread.even_out(std::vector<bool>(table.points.size(), true), {0, 1, 2, 3, 4}, 4), 4u);
  EXPECT_LT(hottest(), before);
}

RC_GTEST_PROP(SpreadProperty, TheLoadsItKeepsInMindAreThoseOfItsPoints, ()) {
  RoutingTable table = cluster({RingKind::Cut::kTokens, *generators::in_range(1, 6)}, *generators::in_range(2, 7));
  const size_t members = table.members.size();
  std::vector<NodeIndex> takers;
  for (size_t i = 0; i < members; ++i) takers.push_back(static_cast<NodeIndex>(i));
  std::vector<uint32_t> loads;
  for (size_t i = 0; i < table.points.size(); ++i) loads.push_back(static_cast<uint32_t>(*generators::in_range(0, 50)));
  const auto replicas = static_cast<size_t>(*generators::in_range(1, 4));
  Spread spread(table.points, std::vector<int>(members, 100), replicas, loads);
  spread.even_out(std::vector<bool>(table.points.size(), true), takers, 5);
  const Spread afresh(spread.points(), std::vector<int>(members, 100), replicas, loads);
  for (NodeIndex member = 0; member < members; ++member) RC_ASSERT(spread.load(member) == afresh.load(member));
}

// Rebalancing improves the balance.
TEST(Rebalancing, EvensSlotsOutWhenNobodyIsBusy) {
  RoutingTable table = cluster(kTokens, 5);
  const double before = balance_of(table).efficiency;
  ASSERT_LT(before, 0.97);
  table.points = rebalanced(table, {}, 40);
  EXPECT_EQ(sorted_and_distinct(table.points), "");
  EXPECT_GT(balance_of(table).efficiency, 0.98) << before << " before";
}

// Rebalancing follows the load.
TEST(Rebalancing, TakesFromTheBusiestAndMovesNoMoreThanAllowed) {
  for (const RingKind& kind : {kTokens, kEqual}) {
    RoutingTable table = cluster(kind, 8);
    const std::vector<int> before = balance_of(table).kept;
    const Points points = table.points;
    table.points = rebalanced(table, {100, 900, 100, 100, 100, 100, 100, 100}, 6);
    int moved = 0;
    for (size_t i = 0; i < points.size(); ++i) {
      if (points[i] == table.points[i]) continue;
      ++moved;
      EXPECT_EQ(points[i].slot, table.points[i].slot);
    }
    EXPECT_GE(moved, 1) << kind.to_string();
    EXPECT_LE(moved, 6) << kind.to_string();
    EXPECT_LT(balance_of(table).kept[1], before[1]) << kind.to_string();
  }
}

TEST(Rebalancing, LeavesABalancedRingAlone) {
  RoutingTable table = cluster(kEqual, 4);
  const Points once = rebalanced(table, {}, 1000);
  table.points = once;
  EXPECT_EQ(rebalanced(table, {}, 1000), once);
}

// ---- The routing table

TEST(RoutingTable, SurvivesItsEncoding) {
  for (const RingKind& kind : {kTokens, kEqual}) {
    RoutingTable table = cluster(kind, 4, {100, 150, 50, 100});
    join(table, "x", 250);
    std::string bytes;
    Writer writer(bytes);
    table.encode(writer);
    Reader reader(bytes);
    EXPECT_EQ(RoutingTable::decode(reader), table);
    EXPECT_TRUE(reader.done());
  }
}

RC_GTEST_PROP(RoutingTableProperty, RubbishIsNoTable, (const std::string& bytes)) {
  Reader reader(bytes);
  const RoutingTable table = RoutingTable::decode(reader);
  for (const Point& point : table.points) RC_ASSERT(point.member < table.members.size());
}

}  // namespace
}  // namespace node
