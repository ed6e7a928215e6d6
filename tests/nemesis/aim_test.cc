#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <set>

#include "nemesis/nemesis.h"

namespace nemesis {
namespace {

using Id = FaultEvent::Action;

Settings five_nodes(std::vector<std::string> nemeses, uint64_t seed) {
  return {.nemeses = std::move(nemeses),
          .nodes = {"n1", "n2", "n3", "n4", "n5"},
          .seed = seed,
          .custom_faults = {{"compact", false}, {"replace", true}}};
}

std::vector<FaultEvent> faults_of(const Settings& settings) { return draw_schedule(settings).value().faults; }

bool names_no_node(const FaultEvent& fault) { return info(fault.action).operands == Action::Operands::kNone; }

TEST(Aim, DecidesHowManyNodesEveryFaultStrikes) {
  for (const Nemesis& nemesis : all_nemeses()) {
    if (!nemesis.takes_aim || nemesis.name == "partition") continue;
    for (const auto& [aim, count] :
         std::map<std::string, size_t>{{"one", 1}, {"minority", 2}, {"majority", 3}, {"all", 5}}) {
      Settings settings = five_nodes({std::string(nemesis.name)}, 1);
      settings.aim = aim;
      std::set<std::string> victims;  // of the rules in force, each of which is about the links of one node
      for (const FaultEvent& fault : faults_of(settings)) {
        if (fault.action == Id::kPassMessages) {
          EXPECT_LE(victims.size(), count);
          EXPECT_EQ(victims.size() > 1, count > 1);
          victims.clear();
        }
        if (names_no_node(fault)) continue;
        if (!fault.message_type.empty()) {
          victims.insert(fault.cuts.back().to);
          continue;
        }
        const size_t links = 5 * 4 - (5 - count) * (4 - count);  // the directed links to or from a targeted node
        EXPECT_EQ(fault.nodes.size() + fault.cuts.size(), fault.cuts.empty() ? count : links) << to_line(fault);
      }
    }
  }
}

TEST(Aim, AtTheLeaderIsWrittenIntoTheScheduleAndReadBack) {
  for (const Nemesis& nemesis : all_nemeses()) {
    if (!nemesis.takes_aim) continue;
    Settings settings = five_nodes({std::string(nemesis.name)}, 1);
    settings.aim = kLeader;
    for (const FaultEvent& fault : faults_of(settings)) {
      EXPECT_TRUE(aims_at_leader(fault) || names_no_node(fault)) << to_line(fault);
      EXPECT_EQ(parse_schedule(to_line(fault)).value().faults, std::vector{fault});
    }
  }
}

TEST(LostDisks, AreDrawnBesideChangesOfMembersOfAStoreWithTwoReplicas) {
  Settings settings = five_nodes({"membership", "lose-disk"}, 1);
  settings.spares = {"n6", "n7"};
  settings.least_members = 2;
  settings.removes_members = false;
  EXPECT_GT(std::ranges::count(faults_of(settings), Id::kLoseDisk, &FaultEvent::action), 0);
}

TEST(FaultLength, IsMetWithinAQuarterAndLeavesTimeToRecover) {
  Settings settings = five_nodes({"pause"}, 1);
  settings.fault_length = Millis(8'000);
  settings.time_limit = Millis(120'000);
  const std::vector<FaultEvent> faults = faults_of(settings);
  ASSERT_GT(faults.size(), 10u);
  for (size_t i = 0; i + 2 < faults.size(); i += 2) {
    EXPECT_GE(faults[i + 1].at - faults[i].at, Millis(6'000));
    EXPECT_LE(faults[i + 1].at - faults[i].at, Millis(10'000));
    EXPECT_GE(faults[i + 2].at - faults[i + 1].at, Millis(4'000));
  }
}

TEST(FaultLength, OutlastsAnElectionUnlessItIsSet) {
  for (const char* name : {"partition", "kill", "pause"}) {
    Settings settings = five_nodes({name}, 1);
    settings.elects_within = Millis(6'000);
    settings.time_limit = Millis(300'000);
    const std::vector<FaultEvent> faults = faults_of(settings);
    ASSERT_GT(faults.size(), 20u);
    for (size_t i = 0; i + 2 < faults.size(); i += 2) EXPECT_GT(faults[i + 1].at - faults[i].at, Millis(6'000)) << name;
    settings.fault_length = Millis(400);
    EXPECT_LE(faults_of(settings)[1].at - faults_of(settings)[0].at, Millis(500)) << name;
  }
}

TEST(CustomFaults, TakeTurnsAndNoPartitionOrKillBeginsDuringOne) {
  for (uint64_t seed = 0; seed < 100; ++seed) {
    std::string open;
    std::set<std::string> names;
    for (const FaultEvent& fault : faults_of(five_nodes({"partition", "kill", "custom"}, seed))) {
      if (fault.action == Id::kBeginCustom) names.insert(open = fault.custom);
      if (fault.action == Id::kEndCustom) open.clear();
      EXPECT_TRUE(open.empty() || (fault.action != Id::kPartition && fault.action != Id::kKill)) << to_line(fault);
    }
    EXPECT_EQ(names.size(), 2u);
  }
}

TEST(DamagedFiles, AreAlwaysThoseOfTheSameMinority) {
  for (uint64_t seed = 0; seed < 100; ++seed) {
    std::set<std::string> damaged;
    for (const FaultEvent& fault : faults_of(five_nodes({"damaged-files"}, seed))) {
      damaged.insert(fault.nodes.begin(), fault.nodes.end());
    }
    EXPECT_EQ(damaged.size(), 1u) << "W-1";
  }
}

TEST(NarrowLinks, AreWrittenAndReadBack) {
  const std::string line = "@1.000s narrow-links 256 n1>n2";
  EXPECT_EQ(to_line(parse_schedule(line).value().faults.at(0)), line);
  EXPECT_FALSE(parse_schedule("@1s narrow-links 0 n1>n2"));
}

TEST(Schedule, StallsHaveALengthAndOnePartOfTheMoments) {
  const std::string line = "@1.000s stall-threads 20 3/8 n1 leader";
  EXPECT_EQ(to_line(parse_schedule(line).value().faults.front()), line);
  for (const char* operands : {"20 3/8", "20 8/8 n1", "20 0/0 n1", "0 3/8 n1", "20 3 n1", "20 0/65537 n1"})
    EXPECT_FALSE(parse_schedule(std::string("@1s stall-threads ") + operands)) << operands;
}

}  // namespace
}  // namespace nemesis
