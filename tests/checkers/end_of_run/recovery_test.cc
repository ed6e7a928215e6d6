#include "checkers/durability/recovery.h"

#include "checkers/common/looks.h"

#include <gtest/gtest.h>

#include "tests/checkers/end_of_run/foreign_run.h"

namespace checkers {
namespace {

const std::vector<std::string> kAllNodes = {"n1", "n2", "n3"};

Scenario& refuse(Scenario& s, const char* f, const char* key, const std::vector<std::string>& nodes = kAllNodes) {
  for (const std::string& node : nodes) s.invoke(9, f, key, {}, finally_through(node)).fail(9);
  return s;
}

Scenario& time_is_up(Scenario& s) { return s.wait(std::chrono::seconds(30)).phase(std::string(kRecoveryLimit)); }

// Returns a history of two counters, "a" and "b". Only "a" is read at the end of the run.
Scenario two_counters() {
  Scenario s = foreign_run("counter");
  s.invoke(0, "add", "a", 1).ok(0).invoke(0, "add", "b", 1).ok(0).phase("heal").final_read(9, "a", "n2", 1);
  return s;
}

TEST(Recovery, OneNodeIsEnoughForAKey) {
  Scenario s = two_counters();
  refuse(s, "read", "b").final_read(9, "b", "n3", 1);
  EXPECT_EQ(finding_of(s, "recovery"), "valid");
}

TEST(Recovery, AKeyIsRefusedOnlyIfEveryNodeWasAskedAfterTheLimit) {
  Scenario s = two_counters();
  EXPECT_EQ(finding_of(s, "recovery"), "unknown") << "nobody asked";
  EXPECT_EQ(check(s.history, "recovery").details["unanswered"], texts({"b"}));
  EXPECT_EQ(finding_of(refuse(s, "read", "b"), "recovery"), "unknown") << "it still had time";
  EXPECT_EQ(finding_of(refuse(time_is_up(s), "read", "b", {"n1", "n2"}), "recovery"), "unknown") << "n3 might answer";
  EXPECT_EQ(finding_of(refuse(s, "read", "b", {"n3"}), "recovery"), "key is refused");
}

TEST(Recovery, IsNotDemandedAfterLostDisksOrOfAStarvedHarness) {
  Scenario starved = two_counters(), wiped = two_counters();
  starved.history.lateness = std::chrono::seconds(2);
  wiped.fault("lose-disk", Map{{"nodes", texts({"n1"})}});
  for (Scenario* s : {&starved, &wiped})
    EXPECT_EQ(finding_of(refuse(time_is_up(*s), "read", "b"), "recovery"), "unknown");
}

TEST(Recovery, SomeNodeTakesAWrite) {
  Scenario s = two_counters();
  time_is_up(s.final_read(9, "b", "n3", 1));
  Scenario taken = s;
  s.fault(std::string(kWriteProbeRecord), Map{{"f", "add"}, {"errors", Map{{"n1", "READONLY"}}}});
  EXPECT_EQ(finding_of(s, "recovery"), "writes are refused");
  taken.fault(std::string(kWriteProbeRecord), Map{{"f", "add"}, {"node", "n2"}});
  EXPECT_EQ(finding_of(taken, "recovery"), "valid");
}

// The tour ends with a stop at which no write was accepted without n1.
Scenario failed_tour(const Map& more = {}) {
  Scenario s = two_counters();
  Value stop = Map{{"node", "n1"}, {"errors", Map{{"n2", "no leader"}}}, {"limit_ns", 1'000'000}};
  for (const auto& [name, value] : more) stop.set(name, value);
  s.phase(std::string(kTour)).fault(std::string(kTourStopRecord), stop).wait(std::chrono::seconds(1));
  s.phase("heal").phase("final-reads").final_read(9, "a", "n2", 1).final_read(9, "b", "n2", 1);
  return s;
}

TEST(Recovery, AHealedClusterMustAcceptWritesAtEachStopOfItsTour) {
  EXPECT_EQ(finding_of(failed_tour(), "recovery"), "fault tolerance is lost");
  EXPECT_EQ(finding_of(failed_tour({{"accepted_by", "n2"}}), "recovery"), "valid");
  Scenario starved = failed_tour();
  starved.history.lateness = std::chrono::seconds(2);
  for (const Scenario& s : {failed_tour({{"allowed", "its members have changed"}}), starved}) {
    const Result result = check(s.history, "recovery");
    EXPECT_EQ(result.verdict, Verdict::kValid);
    EXPECT_EQ(std::ranges::count(result.gaps, Gap::kTolerance, &Untested::gap), 1);
  }
}

TEST(Recovery, ARunThatEndsDuringItsTourHasNoFinalReads) {
  Scenario s = foreign_run("counter");
  s.invoke(0, "add", "a", 1).ok(0).phase("heal").phase("final-reads").final_read(9, "a", "n2", 1);
  EXPECT_EQ(finding_of(s, "recovery"), "valid");
  s.phase(std::string(kTour)).invoke(0, "add", "a", 1, Map{{"tour", true}}).ok(0).final_read(9, "a", "n3", 1);
  EXPECT_EQ(finding_of(s, "recovery"), "unknown");
  EXPECT_NE(judge(s.history, {}).verdict, Verdict::kInvalid) << "the store is eventual, and has not settled";
}

TEST(Recovery, AQueueHasAnsweredWhenItIsEmpty) {
  Scenario s = foreign_run("queue");
  s.invoke(0, "enqueue", "q", "e1").ok(0).invoke(9, "dequeue", "q", {}, finally_through("n1")).ok(9, "e1");
  EXPECT_EQ(finding_of(s, "recovery"), "unknown");
  EXPECT_EQ(finding_of(s.invoke(9, "dequeue", "q", {}, finally_through("n1")).ok(9), "recovery"), "valid");
}

TEST(Recovery, OnlyAFreeLockMustBeGranted) {
  Scenario held = foreign_run("lock");
  held.invoke(0, "acquire", "l", "s0").ok(0);
  Scenario free = held, perhaps_held = held;
  free.invoke(0, "release", "l", "s0").ok(0);
  perhaps_held.invoke(0, "release", "l", "s0").info(0);
  for (Scenario* s : {&held, &free, &perhaps_held}) {
    s->invoke(9, "acquire", "unused", "final1", finally_through("n1")).ok(9);
    EXPECT_EQ(finding_of(refuse(time_is_up(*s), "acquire", "l"), "recovery"), s == &free ? "key is refused" : "valid");
  }
}

}  // namespace
}  // namespace checkers
