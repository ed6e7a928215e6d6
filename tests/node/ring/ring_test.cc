// Tests the hash ring and its preference lists, with random token positions ("points").
#include "node/ring/ring.h"

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include <algorithm>
#include <map>
#include <numeric>

#include "node/base/hash.h"
#include "tests/generators.h"

namespace node {
namespace {

using Places = std::vector<NodeIndex>;

Places all_of(int members) {
  Places places(static_cast<size_t>(members));
  std::iota(places.begin(), places.end(), NodeIndex{0});
  return places;
}

// Returns `count` ring points, each with a random slot and a random member.
Points any_points(int count, int members) {
  std::map<Slot, NodeIndex> points;
  while (static_cast<int>(points.size()) < count) {
    auto slot = static_cast<Slot>(*generators::in_range<int>(0, kSlots));
    points[slot] = static_cast<NodeIndex>(*generators::in_range(0, members));
  }
  Points list;
  for (const auto& [slot, member] : points) list.push_back({slot, member});
  return list;
}

// A slot's preference list by brute force: visits the points clockwise, from the first one at or after the slot.
Places list_by_hand(const Points& points, const Places& members, Slot slot) {
  Places preference_list;
  auto meet = [&](NodeIndex member) {
    if (std::find(preference_list.begin(), preference_list.end(), member) == preference_list.end())
      preference_list.push_back(member);
  };
  for (const Point& point : points) {
    if (point.slot >= slot) meet(point.member);
  }
  for (const Point& point : points) {
    if (point.slot < slot) meet(point.member);
  }
  for (NodeIndex member : members) meet(member);
  return preference_list;
}

// A slot belongs to the next point clockwise on the ring. Covers rings with zero, one and
// many points, slots on and next to a point, and the wrap-around.
RC_GTEST_PROP(RingProperty, EveryPreferenceListIsTheOneFoundByBruteForce, ()) {
  const int members = *generators::in_range(1, 9);
  const Points points = any_points(*generators::in_range(0, 100), members);
  const Ring ring(points, all_of(members));
  std::vector<int> slots = {0, 1, kSlots - 2, kSlots - 1};
  for (const Point& point : points) slots.insert(slots.end(), {point.slot - 1, point.slot, point.slot + 1});
  for (int slot : slots) {
    if (slot < 0 || slot >= kSlots) continue;
    RC_ASSERT(ring.preference_list(static_cast<Slot>(slot)) ==
              list_by_hand(points, all_of(members), static_cast<Slot>(slot)));
  }
}

// A preference list names each member once, even if the member has consecutive points on the
// ring. So a key's N replicas are on N different machines.
RC_GTEST_PROP(RingProperty, EveryPreferenceListNamesEveryMemberOnce, ()) {
  const int members = *generators::in_range(1, 9);
  const Ring ring(any_points(*generators::in_range(1, 40), members), all_of(members));
  for (int slot = kSlots - 1; slot >= 0; slot -= *generators::in_range(1, 100)) {
    Places preference_list = ring.preference_list(static_cast<Slot>(slot));
    std::sort(preference_list.begin(), preference_list.end());
    RC_ASSERT(preference_list == all_of(members));
  }
}

// After a member leaves, each preference list is the old one without that member.
RC_GTEST_PROP(RingProperty, AMemberThatLeavesChangesNobodyElsesOrder, ()) {
  const int members = *generators::in_range(2, 8);
  const Points points = any_points(*generators::in_range(1, 60), members);
  const auto leaver = static_cast<NodeIndex>(*generators::in_range(0, members));
  const auto is_leaver = [&](NodeIndex member) { return member == leaver; };
  Points fewer = points;
  fewer.erase(std::remove_if(fewer.begin(), fewer.end(), [&](const Point& p) { return is_leaver(p.member); }),
              fewer.end());
  Places rest = all_of(members);
  rest.erase(std::remove_if(rest.begin(), rest.end(), is_leaver), rest.end());
  const auto slot = static_cast<Slot>(*generators::in_range<int>(0, kSlots));
  Places left = Ring(points, all_of(members)).preference_list(slot);
  left.erase(std::remove_if(left.begin(), left.end(), is_leaver), left.end());
  if (!fewer.empty()) RC_ASSERT(Ring(fewer, rest).preference_list(slot) == left);
}

TEST(Ring, OneMemberOwnsEverything) {
  const Ring ring({{77, 0}}, {0});
  for (int slot : {0, 5, 77, 78, kSlots - 1})
    EXPECT_EQ(ring.preference_list(static_cast<Slot>(slot)), Places{0}) << slot;
}

TEST(Ring, APointOwnsItsSlotAndThoseBeforeIt) {
  const Ring ring({{100, 0}, {16000, 1}}, {0, 1});
  EXPECT_EQ(ring.preference_list(100).front(), 0);
  EXPECT_EQ(ring.preference_list(101).front(), 1);
  EXPECT_EQ(ring.preference_list(16000).front(), 1);
  EXPECT_EQ(ring.preference_list(16001).front(), 0) << "round the circle";
  EXPECT_EQ(ring.end(100), 101u);
  EXPECT_EQ(ring.end(101), 16001u);
  EXPECT_EQ(ring.end(16001), unsigned{kSlots});
}

TEST(Ring, APointOnEverySlotIsPossible) {
  Points points;
  for (int slot = 0; slot < kSlots; ++slot)
    points.push_back({static_cast<Slot>(slot), static_cast<NodeIndex>(slot % 3)});
  const Ring ring(points, {0, 1, 2});
  EXPECT_EQ(ring.preference_list(kSlots - 1), (Places{0, 1, 2}));
  EXPECT_EQ(ring.preference_list(1), (Places{1, 2, 0}));
}

// ---- Keys and slots, as in Redis Cluster

TEST(Slots, CrcIsThatOfRedisCluster) {
  EXPECT_EQ(crc16("123456789"), 0x31C3);
  EXPECT_EQ(crc16(""), 0);
  EXPECT_EQ(slot_of("foo"), 12182);
  EXPECT_EQ(slot_of("hello"), 866);
}

TEST(Slots, OnlyTheHashTagCounts) {
  EXPECT_EQ(slot_of("foo{hash_tag}"), slot_of("hash_tag"));
  EXPECT_EQ(slot_of("{user1000}.following"), slot_of("{user1000}.followers"));
  EXPECT_EQ(slot_of("foo{bar}{zap}"), slot_of("bar"));
  EXPECT_EQ(slot_of("foo{{bar}}zap"), slot_of("{bar"));
  EXPECT_EQ(slot_of("foo{}{bar}"), crc16("foo{}{bar}") % kSlots);
  EXPECT_EQ(slot_of("foo{bar"), crc16("foo{bar") % kSlots);
  EXPECT_EQ(slot_of("foo}bar{"), crc16("foo}bar{") % kSlots);
}

}  // namespace
}  // namespace node
