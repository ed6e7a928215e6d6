// Each test shrinks for a failure that shows in every run, so that only legality keeps anything in the schedule.
#include "harness/search/shrink/legal.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <csignal>

#include "harness/base/signals.h"
#include "harness/search/fuzz/strategy.h"
#include "harness/search/shrink/shrink.h"

namespace harness {
namespace {

using namespace std::chrono_literals;

RunSettings run_of_lines(std::string lines, int nodes = 3) {
  std::ranges::replace(lines, ';', '\n');
  RunSettings run;
  run.sim = true;
  run.nodes = nodes;
  run.schedule = nemesis::parse_schedule(lines).value();
  return run;
}

std::string lines_of_run(const RunSettings& run) {
  std::string lines = nemesis::to_text(*run.schedule);
  std::ranges::replace(lines, '\n', ';');
  return lines;
}

StillFails needs_text(const std::string& text) {
  return [text](const RunSettings& run) { return lines_of_run(run).find(text) != std::string::npos; };
}

RunSettings shrunk_for(const RunSettings& run, const StillFails& fails, const ShrinkOptions& options = {}) {
  return shrink(run, fails, options, nullptr).settings;
}

constexpr const char* kOutage =
    "@0.5s p0 set.read set:1 via n1; @1s kill n1; @1.5s p0 set.read set:2 via n1; @2s restart n1;"
    "@2.5s p0 set.read set:3 via n1; @3.5s p0 set.read set:4 via n1";

TEST(LegalShrinking, KeepsTheJoinsThatItsLeavesNeed) {
  const RunSettings run = run_of_lines("@1s join n4 n5; @2s leave n1; @3s leave n2");
  EXPECT_EQ(lines_of_run(shrunk_for(run, needs_text("leave n2"))), "@1.000s join n4;@3.000s leave n2;");
}

TEST(LegalShrinking, ShrinksAScheduleThatHadTooFewMembersAllAlong) {
  const RunSettings run = run_of_lines("@1s join n4; @2s leave n1; @3s leave n2");
  EXPECT_EQ(lines_of_run(shrunk_for(run, needs_text("leave n2"))), "@3.000s leave n2;");
}

TEST(LegalShrinking, KeepsTheStepsOfACustomFault) {
  RunSettings run = run_of_lines("@1s kill n1; @1s begin restore n1; @2s end restore n1; @2s restart n1; @3s pause n2");
  run.cluster.faults.custom = {{"restore", true}};
  const StillFails fails = [](const RunSettings& each) { return needs_text("end")(each) && needs_text("pause")(each); };
  EXPECT_EQ(lines_of_run(shrunk_for(run, fails)), lines_of_run(run));
}

TEST(LegalShrinking, NeverShortensATimeout) {
  RunSettings run = run_of_lines(kOutage);
  for (const Millis timeout : {300ms, 5'000ms}) {
    run.cluster.request_timeout = timeout;
    const RunSettings small = shrunk_for(run, needs_text("set:3"));
    EXPECT_EQ(small.cluster.request_timeout, std::max(timeout, 1'000ms));
    EXPECT_EQ(small.convergence_limit, run.convergence_limit);
  }
}

TEST(LegalShrinking, KeepsTheNodesOfATargetFile) {
  struct FourServers : System {
    FourServers() : System({.name = "four", .capabilities = {Capability::kBlackBox}, .data = {"set"}, .nodes = 4}) {}
    Launch launch(const ClusterSettings&, const std::vector<Host>&, size_t) const override { return {}; }
    std::unique_ptr<Script> script(const workloads::Operation&) const override { return nullptr; }
  } store;
  RunSettings run = default_settings(store);
  run.nodes = 5;
  run.schedule = run_of_lines(kOutage).schedule;
  EXPECT_EQ(shrunk_for(run, needs_text("set:3"), search_strategy(store)->shrink_options(run)).nodes, 4);
}

TEST(LegalShrinking, LeavesNoFaultWithoutANode) {
  const StillFails fails = [](const RunSettings& run) {
    EXPECT_TRUE(nemesis::parse_schedule(nemesis::to_text(*run.schedule))) << lines_of_run(run);
    return needs_text("kill")(run);
  };
  EXPECT_EQ(lines_of_run(shrunk_for(run_of_lines("@1s kill n5", 5), fails)), "@1.000s kill n5;");
}

TEST(LegalShrinking, DropsALimitThatTheFailureIsNotAbout) {
  RunSettings run = run_of_lines(kOutage);
  run.require_availability = 0.7;
  run.programs.most_msgs_per_op = 10;
  const RunSettings small = shrunk_for(run, needs_text("set:2"));
  EXPECT_FALSE(has_performance_limits(small));
  EXPECT_EQ(lines_of(*small.schedule), 1u);
}

TEST(LegalShrinking, AsksForAvailabilityOnlyWhereTheOriginalDid) {
  RunSettings run = run_of_lines(kOutage);
  const auto shrunk = [&run](double share, const std::string& fault) {
    run.require_availability = share;
    return lines_of_run(shrunk_for(run, [&](const RunSettings& each) {
      return each.require_availability && needs_text("set:3")(each) && needs_text(fault)(each);
    }));
  };
  EXPECT_EQ(shrunk(1, "kill"), "@1.000s kill n1;@2.000s restart n1;@2.500s p0 set.read set:3 via n1;");
  EXPECT_EQ(shrunk(0.7, "kill"), lines_of_run(run));
  EXPECT_EQ(shrunk(0.7, ""), "@2.500s p0 set.read set:3 via n1;@3.500s p0 set.read set:4 via n1;");
}

// The store is slow: every run fails with a short wait for convergence. And no run ends after ctrl-C.
TEST(LegalShrinking, ReturnsARunThatFailsWheneverItIsInterrupted) {
  const RunSettings run = run_of_lines(kOutage);
  const StillFails has_bug = needs_text("set:3");
  size_t fewest = lines_of(*run.schedule);
  for (int last = 1; last < 40; ++last) {
    const Signals signals;
    int runs = 0;
    size_t reported = 0;
    const StillFails fails = [&](const RunSettings& each) {
      if (++runs == last) std::raise(SIGINT);
      return !Signals::interrupted() && (each.convergence_limit < run.convergence_limit || has_bug(each));
    };
    const Shrunk shrunk = shrink(run, fails, {}, [&](const Shrunk& so_far) { reported = so_far.lines_after; });
    EXPECT_TRUE(has_bug(shrunk.settings)) << last;
    EXPECT_EQ(shrunk.settings.convergence_limit, run.convergence_limit);
    EXPECT_EQ(shrunk.lines_after, reported);
    EXPECT_EQ(shrunk.interrupted, runs >= last);
    if (shrunk.interrupted) fewest = std::min(fewest, shrunk.lines_after);
  }
  EXPECT_EQ(fewest, 1u);
}

}  // namespace
}  // namespace harness
