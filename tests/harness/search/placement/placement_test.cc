#include "harness/search/placement/placement.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <functional>

#include "node/options.h"
#include "node/ring/layout.h"

namespace harness {
namespace {

using Homes = std::function<Names(const Names& members, const std::string& key)>;

Placement each_by_itself(const Homes& homes) {
  return [homes](const Names& members, const Names& keys) {
    std::vector<Names> all;
    for (const std::string& key : keys) all.push_back(homes(members, key));
    return all;
  };
}

std::string search(const Placement& placement, const PlacementSearch& options) {
  return search_placement(placement, placement, options);
}
std::string search(const Homes& homes, const PlacementSearch& options) {
  return search(each_by_itself(homes), options);
}

size_t number_of(const std::string& text) { return std::hash<std::string>()(text); }

Names by_modulo(const Names& members, const std::string& key) {
  Names circle = members;
  std::sort(circle.begin(), circle.end());
  const size_t first = number_of(key) % circle.size();
  return {circle[first], circle[(first + 1) % circle.size()], circle[(first + 2) % circle.size()]};
}

TEST(PlacementSearch, TheNodesOwnRingMovesNothingNeedlessly) {
  const Placement ring = [](const Names& members, const Names& keys) {
    node::Options options;
    options.ring = *node::RingKind::parse("tokens:128");
    options.replicas = 3;
    options.peers.clear();
    for (const std::string& member : members) options.peers.push_back({member, "-"});
    node::Directory directory;
    const node::Layout layout(node::RoutingTable::first(options), directory);
    std::vector<Names> all;
    for (const std::string& key : keys) {
      Names& homes = all.emplace_back();
      for (const node::NodeIndex home : layout.at(node::slot_of(key)).owners.front()) {
        homes.push_back(directory.name(home));
      }
    }
    return all;
  };
  EXPECT_EQ(search(ring, {.fullest = 1.5}), "");
}

// Placement by hash modulo the member count moves too many replicas when a member joins, so it must fail the check. The
// exception is a cluster of four: there, at most one replica of a key can move, and only to the new member.
TEST(PlacementSearch, HashModuloNIsFoundOutAsSoonAsItCanBe) {
  EXPECT_EQ(search(by_modulo, {.members = 4}), "");
  const std::string wrong = search(by_modulo, {.members = 10, .keys = 100});
  EXPECT_NE(wrong.find(" needs a new copy, but only "), std::string::npos) << wrong;
  EXPECT_NE(wrong.find("of 300 copies move; a fair share is 60\n"), std::string::npos) << wrong;
  EXPECT_EQ(std::count(wrong.begin(), wrong.end(), '\n'), 4) << wrong;
}

TEST(PlacementSearch, ThreeMembersThatKeepEverythingAreNotFair) {
  const Homes first_three = [](Names members, const std::string&) {
    std::sort(members.begin(), members.end());
    members.resize(3);
    return members;
  };
  EXPECT_EQ(search(first_three, {}), "");
  const std::string wrong = search(first_three, {.keys = 100, .fullest = 1.5});
  EXPECT_NE(wrong.find(" keeps 100 of 300 copies; a fair share is 60, and 90 are allowed\n"), std::string::npos)
      << wrong;
}

TEST(PlacementSearch, HomesAreThreeDifferentMembers) {
  const auto has = [](const Names& homes) {
    return search(
        [homes](const Names& members, const std::string&) {
          Names all;
          for (const std::string& home : homes) all.push_back(home == "first" ? members[0] : home);
          return all;
        },
        {});
  };
  EXPECT_NE(has({}).find("but it has none\n"), std::string::npos);
  EXPECT_NE(has({"first", "first", "first"}).find("must have 3 different homes"), std::string::npos);
  EXPECT_NE(has({"first", "a", "b"}).find(", a and b\n"), std::string::npos);
}

// Nodes would disagree on a key's replicas if placement depended on the order of the members, or on a hash that differs
// from process to process.
TEST(PlacementSearch, AllNodesMustFindTheSame) {
  const Homes by_position = [](const Names& members, const std::string&) {
    return Names(members.begin(), members.begin() + 3);
  };
  const std::string wrong = search(by_position, {});
  EXPECT_NE(wrong.find("all nodes must compute the same homes"), std::string::npos) << wrong;
}

TEST(PlacementProgram, WhatIsWrongWithItIsSaid) {
  EXPECT_EQ(make_program_placement({"/nowhere/homes"}).error(),
            "cannot start /nowhere/homes: No such file or directory");
  const auto said = [](const std::string& answer) {
    const auto program = make_program_placement({"sh", "-c", "while read line; do echo '" + answer + "'; done"});
    return program.value()({"n1", "n2", "n3"}, {"cart:1"}).error();
  };
  EXPECT_NE(said("[]").find("that is not a JSON object"), std::string::npos);
  EXPECT_NE(said("{}").find("key 'homes' not found"), std::string::npos);
  EXPECT_NE(said(R"({"homes":[]})").find("homes of 0 keys, not 1"), std::string::npos);
}

}  // namespace
}  // namespace harness
