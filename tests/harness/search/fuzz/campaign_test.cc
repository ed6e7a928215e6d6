#include "harness/search/fuzz/campaign.h"

#include <gtest/gtest.h>

#include <set>

#include "harness/dynamo/system/dynamo.h"
#include "harness/dynamo/system/settings.h"
#include "harness/settings/run_flags.h"
#include "tests/harness/run/fakes.h"

namespace harness {
namespace {

using namespace std::chrono_literals;

TEST(Swarm, EverySeedIsARunOfItsOwnAndTheSameEachTime) {
  const auto dynamo = make_dynamo("dynamo-node", "");
  std::set<std::string> headers;
  std::set<std::string> nemeses;
  std::set<std::string> coordinations;
  for (uint64_t seed = 1; seed <= 200; ++seed) {
    const RunSettings settings = draw_swarm({}, *search_strategy(*dynamo), seed);
    const auto valid = validate(settings, *dynamo);
    ASSERT_TRUE(valid) << valid.error();
    EXPECT_EQ(schedule_header(settings), schedule_header(draw_swarm({}, *search_strategy(*dynamo), seed)));
    headers.insert(schedule_header(settings));
    nemeses.insert(settings.nemeses.begin(), settings.nemeses.end());
    coordinations.insert(to_string(settings.coordination));
  }
  EXPECT_EQ(headers.size(), 200u);
  EXPECT_EQ(coordinations, (std::set<std::string>{"client", "server"}));
  for (const char* name : {"kill-storage", "bad-storage", "messages", "long-outage", "narrow-links"})
    EXPECT_EQ(nemeses.erase(name), 1u) << name;
  EXPECT_EQ(nemeses.size(), simulated_nemeses().size()) << "every kind of fault has its turn";
}

TEST(Swarm, SomeSeedsWriteValuesOfAlmostAMegabyte) {
  const auto dynamo = make_dynamo("dynamo-node", "");
  const auto strategy = search_strategy(*dynamo);
  int largest = 0;
  for (uint64_t seed = 1; seed <= 2'000; ++seed)
    largest = std::max(largest, draw_swarm({}, *strategy, seed).cluster.value_padding);
  EXPECT_GT(largest, (1 << 20) - 100);
}

TEST(Swarm, WhatIsFixedIsNotDrawn) {
  const auto dynamo = make_dynamo("dynamo-node", "");
  SwarmFrame frame;
  frame.workload = "counter";
  frame.nemeses = {"kill"};
  frame.bug = "persist-late";
  frame.mode = Mode::kStrict;
  for (uint64_t seed = 1; seed <= 20; ++seed) {
    const RunSettings settings = draw_swarm(frame, *search_strategy(*dynamo), seed);
    EXPECT_EQ(settings.workload, "counter");
    EXPECT_EQ(settings.nemeses, std::vector<std::string>{"kill"});
    EXPECT_EQ(settings.cluster.dynamo.bug, "persist-late");
    EXPECT_EQ(settings.cluster.mode(), Mode::kStrict);
  }
}

TEST(Swarm, CatchesANodeThatOverlooksAOneWayCut) {
  const auto dynamo = make_dynamo("dynamo-node", "");
  RunSettings run;
  for (uint64_t seed = 1; seed < 500 && !run.require_availability; ++seed)
    run = draw_swarm({}, *search_strategy(*dynamo), seed);
  ASSERT_TRUE(run.schedule);
  EXPECT_EQ(play(run, *dynamo).value().judgement.verdict, checkers::Verdict::kValid);
  // Its heartbeats pass, so the node goes on using the link.
  nemesis::FaultEvent& cut = run.schedule->faults.front();
  cut.action = nemesis::FaultEvent::Action::kLoseMessages;
  cut.message_type = "FORWARD";
  EXPECT_EQ(play(run, *dynamo).value().failures, (std::vector<FailureClass>{{"availability", "unavailable"}}));
}

TEST(Swarm, LeavesOnlyOneMechanismOfRepairInSomeSeeds) {
  const auto dynamo = make_dynamo("dynamo-node", "");
  const auto first = [&](const auto& is_wanted) {
    for (uint64_t seed = 1; seed < 500; ++seed) {
      if (RunSettings run = draw_swarm({}, *search_strategy(*dynamo), seed); is_wanted(run)) return run;
    }
    throw std::runtime_error("no such seed");
  };
  RunSettings merkle = first([](const RunSettings& run) { return run.shape.keys_a_slot > 64; });
  EXPECT_TRUE(play(merkle, *dynamo).value().failures.empty());
  merkle.cluster.dynamo.bug = "no-anti-entropy";
  EXPECT_FALSE(play(merkle, *dynamo).value().failures.empty());
}

TEST(Combinations, AreWhatHappenedWhileAFaultWasInForce) {
  const auto dynamo = make_dynamo("dynamo-node", "");
  RunSettings run = default_settings(*dynamo);
  run.sim = true;
  run.workload = "set";
  run.time_limit = 4s;
  run.schedule = nemesis::parse_schedule(R"(@0.5s p0 set.add set:1 a via n1
@1s partition one-way n4>n5
@1.5s p0 set.read set:1 via n1
@2s heal
@2.5s kill n5
@3s p0 set.remove set:1 a via n1)")
                     .value();
  const Played played = play(run, *dynamo).value();
  EXPECT_EQ(combinations_in(played.history, played.background),
            (std::set<std::string>{"read during one-way cut", "tombstone during node down"}));
}

TEST(Campaign, FindsAPlantedBugAndMakesItSmallEnoughToRead) {
  fake::Scratch scratch;
  const auto dynamo = make_dynamo("dynamo-node", "");
  CampaignSettings settings;
  settings.frame.workload = "cart";
  settings.frame.nemeses = {"kill"};
  settings.frame.bug = "persist-late";
  settings.time = 60s;
  settings.jobs = 1;
  settings.first_only = true;
  settings.directory = scratch.path();
  const CampaignState state = run_campaign(settings, *search_strategy(*dynamo), nullptr);
  ASSERT_FALSE(state.found.empty());
  const FoundClass& found = state.found.front();
  ASSERT_TRUE(found.smallest) << found.problem;
  EXPECT_LE(found.smallest->lines_after, 8u) << nemesis::to_text(found.smallest->schedule);
  // The folder holds the shrunk schedule with its header, the explanation and the history.
  const auto kept = nemesis::parse_schedule(fake::read_file(found.folder / "schedule.txt"));
  ASSERT_TRUE(kept);
  EXPECT_EQ(nemesis::to_text(*kept), nemesis::to_text(found.smallest->schedule));
  EXPECT_NE(fake::read_file(found.folder / "explanation.txt"), "\n");
  EXPECT_NE(fake::read_file(found.folder / "history.jsonl"), "");
}

TEST(Campaign, FindsNothingInTheCleanNode) {
  const auto dynamo = make_dynamo("dynamo-node", "");
  CampaignSettings settings;
  settings.runs = 20;
  settings.jobs = 2;
  const CampaignState state = run_campaign(settings, *search_strategy(*dynamo), nullptr);
  EXPECT_EQ(state.error, "");
  EXPECT_EQ(state.seeds, 20);
  for (const std::string_view work : kCombinedWork)
    EXPECT_TRUE(state.reached.contains(combination_of(work, "join"))) << work;
  for (const FoundClass& found : state.found) ADD_FAILURE() << to_text(found.failure) << ", seed " << found.first_seed;
}

}  // namespace
}  // namespace harness
