#include <gtest/gtest.h>

#include <algorithm>
#include <functional>
#include <iterator>
#include <map>
#include <set>

#include "nemesis/nemesis.h"

namespace nemesis {
namespace {

using Action = FaultEvent::Action;

constexpr uint64_t kSeeds = 300;

std::vector<std::string> nodes(size_t count) {
  std::vector<std::string> names;
  for (size_t i = 1; i <= count; ++i) names.push_back("n" + std::to_string(i));
  return names;
}

Settings settings_for(std::vector<std::string> nemeses, uint64_t seed, size_t count = 5) {
  Settings settings;
  settings.nemeses = std::move(nemeses);
  settings.nodes = nodes(count);
  settings.seed = seed;
  return settings;
}

std::vector<FaultEvent> drawn(const Settings& settings) {
  auto schedule = draw_schedule(settings);
  if (!schedule) ADD_FAILURE() << schedule.error();
  return schedule ? std::move(schedule->faults) : std::vector<FaultEvent>{};
}

std::string error_of(const Settings& settings) {
  const auto schedule = draw_schedule(settings);
  return schedule ? "no error" : schedule.error();
}

std::string text_of(const std::vector<FaultEvent>& events) {
  std::string text;
  for (const FaultEvent& event : events) text += to_line(event) + "\n";
  return text;
}

std::vector<FaultEvent> only(const std::vector<FaultEvent>& events, std::set<Action> actions) {
  std::vector<FaultEvent> chosen;
  std::copy_if(events.begin(), events.end(), std::back_inserter(chosen),
               [&](const FaultEvent& e) { return actions.count(e.action) > 0; });
  return chosen;
}

// The faults that are active at one point of a schedule. play() passes them to its callback after every event.
struct Cluster {
  std::set<std::string> dead;
  std::set<std::string> paused;
  std::set<std::string> without_storage;
  std::set<std::string> silenced;
  bool ackers_dead = false;
  bool cut = false;
  bool faultless() const {
    return dead.empty() && paused.empty() && without_storage.empty() && silenced.empty() && !ackers_dead && !cut;
  }
};

Cluster play(const std::vector<FaultEvent>& events,
             const std::function<void(const FaultEvent&, const Cluster&)>& look) {
  Cluster cluster;
  for (const FaultEvent& event : events) {
    for (const std::string& node : event.nodes) {
      if (event.action == Action::kKill || event.action == Action::kLoseDisk || event.action == Action::kOldDisk) {
        cluster.dead.insert(node);
      }
      if (event.action == Action::kKillStorage || event.action == Action::kLoseStorage) {
        cluster.without_storage.insert(node);
      }
      if (event.action == Action::kRestartStorage) cluster.without_storage.erase(node);
      if (event.action == Action::kDropAcks) cluster.silenced.insert(node);
      if (event.action == Action::kRestart) cluster.dead.erase(node);
      if (event.action == Action::kPause) cluster.paused.insert(node);
      if (event.action == Action::kResume) cluster.paused.erase(node);
    }
    if (event.action == Action::kPassAcks) cluster.silenced.clear();
    if (event.action == Action::kKillAckers) cluster.ackers_dead = true;
    if (event.action == Action::kRestartAckers) cluster.ackers_dead = false;
    if (event.action == Action::kPartition) cluster.cut = true;
    if (event.action == Action::kHeal) cluster.cut = false;
    look(event, cluster);
  }
  return cluster;
}

const std::vector<std::string> kAll = {"partition",  "kill",        "pause",        "lose-disk",
                                       "drop-acks",  "kill-ackers", "kill-storage", "bad-network",
                                       "slow-links", "clock",       "disk",         "old-disk"};

TEST(Draw, TheSameSeedDrawsTheSameScheduleAndAnotherSeedAnother) {
  EXPECT_EQ(text_of(drawn(settings_for(kAll, 7))), text_of(drawn(settings_for(kAll, 7))));
  EXPECT_NE(text_of(drawn(settings_for(kAll, 7))), text_of(drawn(settings_for(kAll, 8))));
}

TEST(Draw, EveryFaultIsUndoneBeforeTheTimeLimit) {
  for (uint64_t seed = 0; seed < kSeeds; ++seed) {
    Settings settings = settings_for(kAll, seed, 3 + seed % 4);
    settings.time_limit = Millis(60'000);
    const Cluster end = play(drawn(settings), [&](const FaultEvent& event, const Cluster&) {
      EXPECT_GE(event.at, Millis(0));
      EXPECT_LT(event.at, settings.time_limit);
    });
    EXPECT_TRUE(end.faultless()) << "seed " << seed;
  }
}

TEST(Draw, EveryNemesisStrikesInTheFirstIntervalAndAgain) {
  for (uint64_t seed = 0; seed < kSeeds; ++seed) {
    for (const auto& [name, action] : std::map<std::string, Action>{{"partition", Action::kPartition},
                                                                    {"kill", Action::kKill},
                                                                    {"pause", Action::kPause},
                                                                    {"drop-acks", Action::kDropAcks},
                                                                    {"kill-ackers", Action::kKillAckers}}) {
      const Settings settings = settings_for({name}, seed);
      const auto starts = only(drawn(settings), {action});
      ASSERT_GE(starts.size(), 3U) << name << ", seed " << seed;
      EXPECT_GE(starts[0].at, settings.interval / 8) << name << ", seed " << seed;
      // A kill nemesis may start later than the other nemeses. The delay lets its first kill interrupt work that other
      // faults have left unfinished.
      const bool kills = name.rfind("kill", 0) == 0;
      EXPECT_LE(starts[0].at, kills ? settings.interval : settings.interval / 2) << name << ", seed " << seed;
    }
  }
}

TEST(Draw, BetweenTwoPartitionsTheClusterHasTimeToHeal) {
  for (uint64_t seed = 0; seed < kSeeds; ++seed) {
    const Settings settings = settings_for({"partition"}, seed);
    const auto events = drawn(settings);
    for (size_t i = 1; i < events.size(); ++i) {
      EXPECT_EQ(events[i].action, events[i - 1].action == Action::kHeal ? Action::kPartition : Action::kHeal);
      if (events[i].action == Action::kPartition) {
        EXPECT_GE(events[i].at - events[i - 1].at, settings.interval / 4);
      }
    }
  }
}

TEST(Draw, KillsFallIntoPartitionsInSomeSeed) {
  int inside = 0;
  for (uint64_t seed = 0; seed < 20; ++seed) {
    play(drawn(settings_for({"partition", "kill"}, seed)), [&](const FaultEvent& event, const Cluster& cluster) {
      if (event.action == Action::kKill && cluster.cut) ++inside;
    });
  }
  EXPECT_GT(inside, 0);
}

TEST(Draw, NoNodeIsPausedAndDeadAtOnce) {
  for (uint64_t seed = 0; seed < kSeeds; ++seed) {
    play(drawn(settings_for({"kill", "pause"}, seed, 1 + seed % 6)),
         [&](const FaultEvent& event, const Cluster& cluster) {
           for (const std::string& node : cluster.paused)
             EXPECT_EQ(cluster.dead.count(node), 0U) << to_line(event) << ", seed " << seed;
         });
  }
}

TEST(Draw, AddingANemesisLeavesTheKillsAlone) {
  for (uint64_t seed = 0; seed < kSeeds; ++seed) {
    const auto alone = drawn(settings_for({"kill"}, seed));
    const auto among = drawn(settings_for({"partition", "kill", "pause"}, seed));
    EXPECT_EQ(text_of(alone), text_of(only(among, {Action::kKill, Action::kRestart})));
  }
}

TEST(Draw, KillsHitOneAMinorityAndAll) {
  std::map<size_t, int> sizes;
  for (uint64_t seed = 0; seed < kSeeds; ++seed) {
    for (const FaultEvent& kill : only(drawn(settings_for({"kill"}, seed)), {Action::kKill}))
      ++sizes[kill.nodes.size()];
  }
  EXPECT_EQ(sizes.size(), 3U);
  EXPECT_GT(sizes[1], 0);
  EXPECT_GT(sizes[2], 0);
  EXPECT_GT(sizes[5], 0);
}

TEST(Draw, KillTargetsCanBeFixed) {
  for (const auto& [targets, size] : std::map<std::string, size_t>{{"one", 1}, {"minority", 2}, {"all", 5}}) {
    Settings settings = settings_for({"kill"}, 1);
    settings.kill_targets = targets;
    for (const FaultEvent& kill : only(drawn(settings), {Action::kKill})) EXPECT_EQ(kill.nodes.size(), size);
  }
}

TEST(Draw, PartitionsTakeEveryShapeAndAFixedOneAlone) {
  std::set<std::string> shapes;
  for (uint64_t seed = 0; seed < kSeeds; ++seed) {
    for (const FaultEvent& event : only(drawn(settings_for({"partition"}, seed)), {Action::kPartition}))
      shapes.insert(event.shape);
  }
  EXPECT_EQ(shapes.size(), partition_shapes().size());
  for (const PartitionShape& shape : partition_shapes()) {
    Settings settings = settings_for({"partition"}, 1);
    settings.partition_shape = shape.name;
    for (const FaultEvent& event : only(drawn(settings), {Action::kPartition})) {
      EXPECT_EQ(event.shape, shape.name);
      EXPECT_FALSE(event.cuts.empty());
    }
  }
}

TEST(Draw, PartitionsTakeTheShapesOfAListThatFit) {
  const auto schedule = draw_schedule({.nemeses = {"partition"},
                                       .nodes = {"n1", "n2", "n3"},
                                       .seed = 1,
                                       .time_limit = Millis(100'000),
                                       .partition_shape = "halves,bridge,majorities-ring"});
  ASSERT_TRUE(schedule) << schedule.error();
  std::set<std::string> shapes;
  for (const FaultEvent& event : schedule->faults) shapes.insert(event.shape);
  EXPECT_EQ(shapes, (std::set<std::string>{"", "bridge", "halves"}));
}

TEST(Draw, TwoNodesArePartitionedOnlyInShapesThatTheyCanTake) {
  for (uint64_t seed = 0; seed < kSeeds; ++seed) {
    for (const FaultEvent& event : only(drawn(settings_for({"partition"}, seed, 2)), {Action::kPartition})) {
      EXPECT_TRUE(event.shape == "isolate-one" || event.shape == "halves" || event.shape == "one-way") << event.shape;
    }
  }
}

// The store guarantees that an acknowledged write survives only if at most W-1 disks are lost before repair is
// complete.
TEST(Draw, LostDisksAreFewAndRepairedInTimeWithoutFaults) {
  for (uint64_t seed = 0; seed < kSeeds; ++seed) {
    Settings settings = settings_for({"partition", "kill", "pause"}, seed);
    settings.time_limit = Millis(60'000);
    settings.max_lost_disks = 1;
    Millis faultless_until{0};
    int kills = 0;
    play(drawn(settings), [&](const FaultEvent& event, const Cluster& cluster) {
      EXPECT_LE(cluster.dead.size(), 1U);
      EXPECT_GE(event.at, faultless_until) << to_line(event) << ", seed " << seed;
      if (event.action == Action::kKill) ++kills;
      if (event.action == Action::kRestart) {
        EXPECT_TRUE(cluster.faultless()) << to_line(event) << ", seed " << seed;
        faultless_until = event.at + settings.interval;
      }
    });
    EXPECT_GE(kills, 5) << "seed " << seed;
  }
}

// Over the whole run, only a minority of the members may have their disks wiped. Membership changes are decided by
// majority vote, and a wiped node may be unable to vote for an unbounded time.
TEST(Draw, WhereMembersComeAndGoTheDisksOfAMajorityAreNeverWiped) {
  size_t losses = 0;
  for (uint64_t seed = 0; seed < kSeeds; ++seed) {
    for (const bool in_memory : {false, true}) {
      Settings settings = settings_for({"membership", in_memory ? "kill" : "lose-disk"}, seed, 5);
      settings.spares = {"n6", "n7"};
      settings.least_members = 3 + 2 * (seed % 2);
      settings.spare_copies = 2;
      settings.time_limit = Millis(60'000);
      if (in_memory) settings.max_lost_disks = 1;
      std::set<std::string> wiped;
      for (const FaultEvent& event : drawn(settings)) {
        if (event.action != Action::kLoseDisk && event.action != Action::kKill) continue;
        ++losses;
        wiped.insert(event.nodes.begin(), event.nodes.end());
      }
      EXPECT_LE(wiped.size(), (settings.least_members - 1) / 2) << "seed " << seed;
    }
  }
  EXPECT_GE(losses, 10 * kSeeds);
}

// With any combination of nemeses, lose-disk wipes at most W-1 disks before repair is complete.
TEST(Draw, WipedDisksAreFewAndRepairedInTimeWithoutFaults) {
  for (uint64_t seed = 0; seed < kSeeds; ++seed) {
    Settings settings = settings_for(kAll, seed, 3 + seed % 4);
    settings.time_limit = Millis(60'000);
    settings.spare_copies = 1 + static_cast<int>(seed % 2);
    Millis faultless_until{0};
    std::set<std::string> wiped;
    size_t losses = 0;
    play(drawn(settings), [&](const FaultEvent& event, const Cluster& cluster) {
      if (event.action == Action::kCopyDisk) return;  // a backup is no fault
      EXPECT_GE(event.at, faultless_until) << to_line(event) << ", seed " << seed;
      if (event.action == Action::kLoseDisk || event.action == Action::kOldDisk) {
        ++losses;
        wiped.insert(event.nodes.begin(), event.nodes.end());
        EXPECT_LE(event.nodes.size(), static_cast<size_t>(settings.spare_copies));
        EXPECT_TRUE(!cluster.ackers_dead && cluster.dead == wiped) << "only these are dead, seed " << seed;
      }
      if (event.action != Action::kRestart || wiped.empty()) return;
      EXPECT_TRUE(cluster.faultless()) << to_line(event) << ", seed " << seed;
      faultless_until = event.at + settings.interval;
      wiped.clear();
    });
    EXPECT_GE(losses, 3U) << "seed " << seed;
  }
}

// A disk is copied long before it is restored, because a node cannot tell a very recent backup from its current disk.
TEST(Draw, OldDisksAreCopiedLongBeforeTheyComeBack) {
  size_t put_back = 0;
  for (uint64_t seed = 0; seed < kSeeds; ++seed) {
    Settings settings = settings_for({"old-disk", "partition"}, seed, 5);
    settings.time_limit = Millis(60'000);
    std::map<std::string, Millis> copied;
    for (const FaultEvent& event : drawn(settings)) {
      for (const std::string& node : event.nodes) {
        if (event.action == Action::kCopyDisk) copied[node] = event.at;
        if (event.action != Action::kOldDisk) continue;
        ++put_back;
        ASSERT_EQ(copied.count(node), 1U) << "seed " << seed;
        EXPECT_GE(event.at - copied[node], Millis(3'000)) << "seed " << seed;
      }
    }
  }
  EXPECT_GE(put_back, kSeeds);
}

// A node must not be killed while its external storage is down. The node may then hold the only copy of its data, in
// memory.
TEST(Draw, ANodeWhoseStorageIsAwayIsNotKilled) {
  bool keeps = false, loses = false;
  for (uint64_t seed = 0; seed < kSeeds; ++seed) {
    play(drawn(settings_for({"kill", "kill-storage"}, seed)), [&](const FaultEvent& event, const Cluster& cluster) {
      for (const std::string& node : cluster.without_storage) {
        EXPECT_EQ(cluster.dead.count(node), 0U) << to_line(event) << ", seed " << seed;
      }
      keeps = keeps || event.action == Action::kKillStorage;
      loses = loses || event.action == Action::kLoseStorage;
    });
  }
  EXPECT_TRUE(keeps && loses);
}

TEST(Draw, EveryNodeIsUpgradedOnceWhileTheOthersRun) {
  for (uint64_t seed = 0; seed < kSeeds; ++seed) {
    std::set<std::string> upgraded, restarted;
    play(drawn(settings_for({"upgrade"}, seed)), [&](const FaultEvent& event, const Cluster& cluster) {
      EXPECT_LE(cluster.dead.size(), 1U) << to_line(event) << ", seed " << seed;
      if (event.action == Action::kUpgrade) {
        EXPECT_TRUE(upgraded.insert(event.nodes.at(0)).second) << "seed " << seed;
      }
      if (event.action == Action::kRestart) restarted.insert(event.nodes.at(0));
    });
    EXPECT_EQ(restarted.size(), 5U) << "seed " << seed;
    EXPECT_EQ(upgraded, restarted) << "seed " << seed;
  }
}

TEST(Draw, SoManyAckersAreKilledAsAWriteCanSpare) {
  for (const int spare : {0, 1, 2}) {
    Settings settings = settings_for({"kill-ackers"}, 1);
    settings.spare_copies = spare;
    for (const FaultEvent& event : only(drawn(settings), {Action::kKillAckers})) {
      EXPECT_EQ(event.victims, std::max(1, spare));
    }
  }
}

// With the nemesis change-at-ack, the node that leaves is chosen at run time, so the schedule does not name it. The
// schedule does name the nodes that join.
TEST(Draw, ChangesAtAnAcknowledgementNameNobodyWhoGoes) {
  int joins = 0, others = 0;
  for (uint64_t seed = 0; seed < kSeeds; ++seed) {
    Settings settings = settings_for({"change-at-ack"}, seed, 5);
    settings.spares = {"n6", "n7"};
    for (const FaultEvent& event : drawn(settings)) {
      EXPECT_TRUE(event.at_ack);
      EXPECT_EQ(event.nodes.empty(), event.action != Action::kJoin);
      ++(event.action == Action::kJoin ? joins : others);
    }
  }
  EXPECT_GT(joins, 10);
  EXPECT_GT(others, 10);
}

TEST(Draw, NemesesThatTakeNodesDownLeaveATurnToTheOthers) {
  int crowded = 0;
  for (uint64_t seed = 0; seed < kSeeds; ++seed) {
    Settings many = settings_for(kAll, seed, 3 + seed % 3);
    many.nemeses.insert(many.nemeses.end(), {"power-loss", "reset-connections", "cut-clients"});
    const Settings one = settings_for({"kill", "pause", "lose-many-disks", "clock", "disk", "power-loss"}, seed, 1);
    for (const Settings& settings : {many, one}) {
      crowded += !fits_at_full_pace(settings);
      ASSERT_TRUE(draw_schedule(settings)) << "seed " << seed;
      EXPECT_FALSE(only(drawn(settings), {Action::kCutPower}).empty()) << "seed " << seed;
    }
  }
  EXPECT_GT(crowded, 10);
}

TEST(Draw, ARunMayBeTooShortForSettingsThatFit) {
  Settings settings = settings_for({"partition", "kill", "lose-disk", "clock"}, 1);
  settings.time_limit = Millis(4'000);
  const auto schedule = draw_schedule(settings);
  ASSERT_FALSE(schedule);
  EXPECT_NE(schedule.error().find("is too short for the nemesis"), std::string::npos);
  EXPECT_EQ(what_does_not_fit(settings), "");
}

TEST(Draw, NoneDrawsNothing) { EXPECT_TRUE(drawn(settings_for({"none"}, 1)).empty()); }

TEST(Draw, ErrorsNameWhatDoesNotFit) {
  EXPECT_EQ(error_of(settings_for({"gravity"}, 1)),
            "unknown nemesis \"gravity\": choose from none, partition, kill, pause, lose-disk, drop-acks, kill-ackers, "
            "membership, change-at-ack, kill-storage, lose-many-disks, bad-network, slow-links, clock, disk, old-disk, "
            "upgrade, bad-storage, power-loss, full-disk, damaged-files, narrow-links, reset-connections, "
            "cut-clients, strobe-clock, custom, messages, terminate, long-outage, stall-threads, connections, "
            "partial-requests");
  EXPECT_EQ(error_of(settings_for({"none", "kill"}, 1)),
            "the nemesis none cannot be combined with others: got none,kill");
  EXPECT_EQ(error_of(settings_for({"partition"}, 1, 1)), "a partition needs at least 2 nodes, but there is 1");
  Settings settings = settings_for({"partition"}, 1, 3);
  settings.partition_shape = "majorities-ring";
  EXPECT_EQ(error_of(settings), "a partition of shape majorities-ring needs at least 4 nodes, but there are 3");
  settings.partition_shape = "star";
  EXPECT_EQ(error_of(settings),
            "unknown partition shape \"star\": choose from isolate-one, halves, majorities-ring, bridge, one-way");
  settings = settings_for({"kill"}, 1);
  settings.kill_targets = "some";
  EXPECT_EQ(error_of(settings), "unknown kill targets \"some\": choose from one, minority, all");
  settings.kill_targets = "all";
  settings.max_lost_disks = 1;
  EXPECT_EQ(error_of(settings),
            "killing all would lose the data of 5 nodes at once, but the store tolerates at most 1");
  settings = settings_for({"lose-disk"}, 1);
  settings.spare_copies = 0;
  EXPECT_EQ(error_of(settings),
            "nemesis lose-disk needs a write quorum of at least 2: with 1, any lost disk may lose data");
  settings = settings_for({"pause"}, 1);
  settings.time_limit = Millis(900);
  EXPECT_EQ(
      error_of(settings),
      "a time limit of 900 ms is too short for the nemesis pause, which acts about every 4000 ms (--nemesis-interval)");
  settings.interval = Millis(10);
  EXPECT_EQ(error_of(settings), "the interval between faults is 10 ms, but must be at least 100 ms");
  EXPECT_EQ(error_of(settings_for({"pause"}, 1, 0)), "there are no nodes to inject faults into");
}

TEST(Draw, AFaultOfLinksNamesAtLeastOneLink) {
  for (uint64_t seed = 0; seed < kSeeds; ++seed) {
    const auto faults = only(drawn(settings_for({"slow-links", "narrow-links"}, seed, 3 + seed % 3)),
                             {Action::kSlowLinks, Action::kNarrowLinks});
    ASSERT_FALSE(faults.empty());
    for (const FaultEvent& fault : faults) ASSERT_FALSE(fault.cuts.empty()) << to_line(fault);
  }
}

TEST(Draw, ARunMayEndWithARestartOfAllNodes) {
  Settings settings = settings_for({"partition"}, 1);
  settings.ends_with_restart = true;
  const auto crashes = only(drawn(settings), {Action::kKill, Action::kRestart});
  ASSERT_EQ(crashes.size(), 2U);
  EXPECT_EQ(crashes[0].nodes, settings.nodes);
  EXPECT_EQ(crashes[1].action, Action::kRestart);
}

TEST(Draw, OnlyRoutineMaintenanceBeginsOnAFullDisk) {
  for (const bool is_routine : {false, true}) {
    Settings settings = settings_for({"full-disk", "custom"}, 1);
    settings.time_limit = Millis(60'000);
    settings.custom_faults = {{.name = "compact", .is_maintenance = true, .is_routine = is_routine}};
    const std::vector<FaultEvent> faults = drawn(settings), fills = only(faults, {Action::kFillDisk});
    ASSERT_FALSE(fills.empty());
    for (const FaultEvent& fill : fills) {
      const auto begins_with_it = [&](const FaultEvent& each) {
        return each.action == Action::kBeginCustom && each.at == fill.at && each.nodes.front() == fill.nodes.front();
      };
      EXPECT_EQ(std::ranges::any_of(faults, begins_with_it), is_routine) << text_of(faults);
    }
  }
}

}  // namespace
}  // namespace nemesis
