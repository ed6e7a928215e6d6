#include "nemesis/episodes/episodes.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <ranges>
#include <set>

#include "nemesis/conditions.h"
#include "nemesis/episodes/deck.h"

namespace nemesis {
namespace {

using namespace std::chrono_literals;
using Id = FaultEvent::Action;
using Names = std::vector<std::string>;

// A store that allows every row.
EpisodeSettings any_store(size_t nodes = 3) {
  EpisodeSettings store;
  for (size_t i = 1; i <= nodes; ++i) store.run.nodes.push_back("n" + std::to_string(i));
  store.run.nemeses = {"none",      "custom",    "pause", "power-loss", "kill",
                       "terminate", "full-disk", "disk",  "clock",      "upgrade"};
  if (nodes > 1) {
    store.run.nemeses.insert(store.run.nemeses.end(),
                             {"partition", "slow-links", "reset-connections", "membership", "messages", "bad-network"});
  }
  store.run.spares = {"n8", "n9"};
  store.run.custom_faults = {{.name = "compact", .is_maintenance = true, .is_routine = true}};
  store.run.message_types = {"vote", "append"};
  store.election = 1s;
  store.max_outage = 1h;
  store.has_leader = store.has_isolation = true;
  store.crash_sites = {{{.file = "log"}},
                       {{.file = "new"}, "compact"},
                       {{.file = "log"}, "", CrashSite::Stage::kRecovery},
                       {{.file = "version"}, "", CrashSite::Stage::kFirstStart}};
  if (nodes > 1) store.takeover = {{"vote", true}, {"voted", false}};
  return store;
}

std::vector<Plot> plots_of(EpisodeSettings store, uint64_t seeds = 300, uint64_t first = 1) {
  std::vector<Plot> plots;
  for (store.run.seed = first; store.run.seed < first + seeds; ++store.run.seed) plots.push_back(draw_episodes(store));
  return plots;
}

std::string lines_of(const Plot& plot) { return to_text(Schedule{"", plot.faults, {}}); }

TEST(Deck, EachLapHasEveryCardAndTurnsCountEachChoice) {
  const std::vector<int> weights = {5, 1, 3};
  std::vector<uint64_t> dealt(weights.size());
  for (uint64_t turn = 0; turn < 90; ++turn) {
    const Card card = deal("any", weights, turn);
    EXPECT_EQ(card.turn, dealt.at(card.choice)++);
    if (const uint64_t laps = (turn + 1) / 9; (turn + 1) % 9 == 0) {
      EXPECT_EQ(dealt, (std::vector{5 * laps, laps, 3 * laps}));
    }
  }
}

TEST(Episodes, AreSchedulesWhoseFaultsEndAndKeepTheConditionsOfNemeses) {
  for (const size_t nodes : {1, 2, 3, 5}) {
    const EpisodeSettings store = any_store(nodes);
    for (const Plot& plot : plots_of(store)) {
      SCOPED_TRACE(lines_of(plot));
      const auto parsed = parse_schedule(lines_of(plot));
      ASSERT_TRUE(parsed) << parsed.error();
      ASSERT_TRUE(std::ranges::is_sorted(plot.faults, {}, &FaultEvent::at));
      ASSERT_TRUE(plot.faults.empty() || plot.faults.back().at < plot.length);
      ASSERT_EQ(broken_conditions(store.run, plot.faults), std::set<std::string>());
      ASSERT_FALSE(leaves_disk_error(plot.faults));
      std::set<Id> owed;
      for (const FaultEvent& fault : plot.faults) {
        owed.erase(fault.action);
        if (!info(fault.action).in_force.empty() && !fault.trigger) owed.insert(info(fault.action).undo);
      }
      ASSERT_TRUE(owed.empty());
      Millis end{0};
      for (const Burst& burst : plot.load) {
        ASSERT_TRUE(end <= burst.from && burst.from < burst.to && burst.to <= plot.length && burst.rate > 0);
        end = burst.to;
      }
    }
  }
}

TEST(Episodes, UseOnlyTheNemesesThatAreAllowed) {
  for (const std::string& name : any_store().run.nemeses) {
    EpisodeSettings store = any_store();
    store.run.nemeses = {name};
    store.max_outage = 0s;
    // A disk error may end a node, and a store may stop serving after it.
    const bool may_kill = name == "full-disk" || name == "disk";
    if (possible_rows(store).faults.empty()) continue;
    for (const Plot& plot : plots_of(store, 60)) {
      EXPECT_EQ(plot.nemeses, std::set{name});
      for (const FaultEvent& fault : plot.faults) {
        EXPECT_TRUE(only_ends_a_fault(fault.action) ||
                    std::ranges::count(find_nemesis(name)->actions, fault.action) > 0 ||
                    (fault.action == Id::kKill && may_kill) || fault.action == Id::kKillAtStart ||
                    (fault.action == Id::kCutPowerAtStart && name == "power-loss"))
            << name << ": " << to_line(fault);
      }
    }
  }
}

TEST(Episodes, CrashOnlyTheNodesThatAreAimedAt) {
  for (const auto& [aim, victims] : {std::pair("one", 1U), {"minority", 2U}, {"all", 5U}, {"leader", 1U}}) {
    EpisodeSettings store = any_store(5);
    store.run.nemeses = {"kill", "power-loss", "partition"};
    store.run.aim = aim;
    store.takeover.clear();
    int crashes = 0;
    for (const Plot& plot : plots_of(store, 100)) {
      for (const FaultEvent& fault : plot.faults) {
        if (!kills(fault.action)) continue;
        ++crashes;
        ASSERT_EQ(fault.nodes.size(), victims) << aim << ": " << to_line(fault);
        ASSERT_EQ(aims_at_leader(fault), store.run.aim == kLeader) << to_line(fault);
      }
    }
    EXPECT_GT(crashes, 50) << aim;
  }
}

TEST(Episodes, AnyHundredSeedsTryFiftyCrashPointsAndTwoHundredEveryRow) {
  EpisodeSettings store = any_store(5);
  store.takeover.clear();
  store.crash_sites.clear();
  for (int i = 0; i < 50; ++i) store.crash_sites.push_back({{.file = "file-" + std::to_string(i)}});
  std::set<std::string> possible;
  for (const Names& rows : possible_rows(store).faults) possible.insert(rows.begin(), rows.end());
  for (const uint64_t first : {1, 77, 1'000'003}) {
    std::set<std::string> rows, files;
    for (const Plot& plot : plots_of(store, 200, first)) {
      for (const Outline& episode : plot.episodes) rows.insert(episode.rows.begin(), episode.rows.end());
    }
    for (const Plot& plot : plots_of(store, 100, first)) {
      for (const FaultEvent& fault : plot.faults) {
        if (fault.point && !fault.point->file.empty()) files.insert(fault.point->file);
      }
    }
    EXPECT_EQ(rows, possible) << first;
    EXPECT_EQ(files.size(), 50U) << first;
  }
}

TEST(Episodes, HaveAFaultThatTakesEffectEvenIfTheCallOfTheFirstStartIsNeverMade) {
  int first_starts = 0;
  for (const Plot& plot : plots_of(any_store(1))) {
    if (plot.episodes.front().rows.front() != "crashes in the first start") continue;
    ++first_starts;
    const auto is_crash = [](const FaultEvent& each) {
      return each.action == Id::kKill || each.action == Id::kCutPower;
    };
    EXPECT_TRUE(std::ranges::any_of(plot.faults, is_crash)) << lines_of(plot);
  }
  EXPECT_GT(first_starts, 0);
}

TEST(Episodes, GiveABadDiskSomethingToWrite) {
  for (const Names& rows : possible_rows(any_store()).faults) {
    const bool has_idle_variant = std::ranges::count(rows, "no load") > 0;
    EXPECT_TRUE(rows.front().starts_with("disk ") ? !has_idle_variant : has_idle_variant || rows.front() != "cut off");
  }
}

TEST(Episodes, LeaveNoLineWaitingForAMessageWhenALongOutageBegins) {
  EpisodeSettings store = any_store();
  store.episodes = 3;
  int outages = 0;
  for (const Plot& plot : plots_of(store)) {
    const auto outage = std::ranges::find(plot.episodes, "long outage", [](const auto& each) { return each.rows[0]; });
    if (outage == plot.episodes.end()) continue;
    ++outages;
    for (const FaultEvent& fault : plot.faults)
      EXPECT_FALSE(fault.trigger && fault.at < outage->from) << lines_of(plot);
  }
  EXPECT_GT(outages, 0);
}

TEST(Episodes, KillAtMostOneNodeThatKeepsItsDataInMemory) {
  EpisodeSettings store = any_store(5);
  store.run.nemeses = {"partition", "kill", "pause", "messages"};
  store.crash_sites.clear();
  store.survives_kill = false;
  for (const bool may_kill_one : {false, true}) {
    store.may_kill_one = may_kill_one;
    size_t most = 0;
    for (const Plot& plot : plots_of(store)) {
      std::set<std::string> killed;
      for (const FaultEvent& fault : plot.faults) {
        // Each placeholder may stand for another node.
        for (const std::string& node : fault.action == Id::kKill ? fault.nodes : Names())
          killed.insert(is_placeholder(node, fault) ? to_line(fault) : node);
      }
      most = std::max(most, killed.size());
    }
    EXPECT_EQ(most, may_kill_one ? 1U : 0U);
  }
}

TEST(Episodes, KeepNoNodeAwayForLongerThanTheStoreAllows) {
  Millis longest{0};
  for (const Plot& plot : plots_of(any_store())) {
    std::optional<Millis> since;
    for (const FaultEvent& fault : plot.faults) {
      if (fault.action == Id::kPartition && !fault.trigger && !since) since = fault.at;
      if (fault.action == Id::kHeal && since)
        longest = std::max(longest, fault.at - *std::exchange(since, std::nullopt));
    }
  }
  EXPECT_GT(longest, 50min);
  EXPECT_LE(longest, 1h);
}

TEST(Episodes, LeaveWritesTimeToAgeBeforeAStoreLosesItsLastOnes) {
  EpisodeSettings store = any_store(1);
  store.run.nemeses = {"kill", "power-loss"};
  store.may_lose = 30s;
  int soon_after_restart = 0;
  for (const Plot& plot : plots_of(store, 40)) {
    Millis restarted = -1h;
    for (const FaultEvent& fault : plot.faults) {
      if (fault.action == Id::kRestart) restarted = fault.at;
      if (fault.action != Id::kCutPower) continue;
      EXPECT_GT(fault.at, plot.load.front().to + store.may_lose);
      soon_after_restart += fault.at < restarted + 1s ? 1 : 0;
    }
  }
  EXPECT_GE(soon_after_restart, 5);
}

TEST(Episodes, MoveAMajoritySoThatItSharesOneNodeWithTheLast) {
  EpisodeSettings store = any_store(5);
  store.run.nemeses = {"partition"};
  int moves = 0;
  for (const Plot& plot : plots_of(store)) {
    Names before;
    for (const FaultEvent& fault : plot.faults) {
      const Names majority = fault.sides.size() == 2 && fault.sides[1].size() == 3 ? fault.sides[1] : Names();
      Names shared;
      std::ranges::set_intersection(before, majority, std::back_inserter(shared));
      if (!before.empty() && !majority.empty()) {
        EXPECT_EQ(shared.size(), 1U) << lines_of(plot);
        ++moves;
      }
      before = majority;
    }
  }
  EXPECT_GT(moves, 100);
}

EpisodeSettings threaded_store(Names nemeses) {
  EpisodeSettings store = any_store();
  store.run.nemeses = std::move(nemeses);
  store.has_threads = true;
  return store;
}

TEST(Episodes, StallThreadsInOneSeedOfThreeAndLeaveItsOtherEpisodesAsTheyAre) {
  const EpisodeSettings without = any_store();
  EpisodeSettings with = threaded_store(without.run.nemeses);
  with.run.nemeses.emplace_back("stall-threads");
  int stalling = 0;
  for (const auto& [plain, plot] : std::views::zip(plots_of(without, 300, 0), plots_of(with, 300, 0))) {
    SCOPED_TRACE(lines_of(plot));
    ASSERT_TRUE(lines_of(plot).starts_with(lines_of(plain)));
    ASSERT_EQ(parse_schedule(lines_of(plot)).value().faults, plot.faults);
    ASSERT_EQ(broken_conditions(with.run, plot.faults), std::set<std::string>());
    const auto lines = [&plot](Id action) { return std::ranges::count(plot.faults, action, &FaultEvent::action); };
    ASSERT_EQ(lines(Id::kStallThreads), lines(Id::kResumeThreads));
    ASSERT_EQ(lines(Id::kStallThreads) > 0, plot.nemeses.contains("stall-threads"));
    stalling += lines(Id::kStallThreads) > 0 ? 1 : 0;
  }
  EXPECT_EQ(stalling, 100);
}

TEST(Episodes, DisturbConnectionsInOneSeedOfThreeAndLeaveItsOtherEpisodesAsTheyAre) {
  for (const size_t nodes : {1, 3}) {
    EpisodeSettings with = any_store(nodes), without = with;
    with.run.nemeses.emplace_back("connections");
    without.takeover.clear();
    int disturbing = 0, waiting = 0;
    for (const auto& [plain, plot] : std::views::zip(plots_of(without, 300, 0), plots_of(with, 300, 0))) {
      SCOPED_TRACE(lines_of(plot));
      ASSERT_TRUE(lines_of(plot).starts_with(lines_of(plain)));
      ASSERT_EQ(parse_schedule(lines_of(plot)).value().faults, plot.faults);
      ASSERT_EQ(broken_conditions(with.run, plot.faults), std::set<std::string>());
      for (const FaultEvent& fault : plot.faults) ASSERT_FALSE(std::ranges::contains(fault.cuts, "clients", &Cut::to));
      disturbing += plot.nemeses.contains("connections") ? 1 : 0;
      waiting +=
          std::ranges::any_of(plot.faults, [](const FaultEvent& each) { return each.trigger.has_value(); }) ? 1 : 0;
    }
    EXPECT_EQ(disturbing, 100);
    EXPECT_EQ(waiting > 0, nodes > 1);
  }
}

TEST(Episodes, StallThreadsForAnElectionOnlyIfThatFaultIsAllowed) {
  for (const auto& [nemesis, expected] : {std::pair("stall-threads", 1'000ms), {"none", 20ms}, {"partition", 0ms}}) {
    Millis longest{0};
    for (const Plot& plot : plots_of(threaded_store({nemesis}), 30)) {
      for (const FaultEvent& fault : plot.faults) longest = std::max(longest, fault.delay);
    }
    EXPECT_EQ(longest, expected) << nemesis;
  }
}

TEST(Episodes, FillATimeLimitExactly) {
  EpisodeSettings store = any_store();
  for (const Millis limit : {Millis(600), Millis(9'000), Millis(120'000)}) {
    store.time_limit = limit;
    for (const Plot& plot : plots_of(store, 50)) {
      EXPECT_EQ(plot.length, limit);
      EXPECT_TRUE(plot.faults.empty() || plot.faults.back().at < limit) << lines_of(plot);
      EXPECT_FALSE(leaves_disk_error(plot.faults)) << lines_of(plot);
      EXPECT_EQ(plot.episodes.size() > 3, limit > 1min);
    }
  }
}

}  // namespace
}  // namespace nemesis
