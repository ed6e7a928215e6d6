#include <gtest/gtest.h>

#include <sstream>

#include "checkers/quiet/quiet_writes.h"
#include "tests/checkers/end_of_run/foreign_run.h"

namespace checkers {
namespace {

const Guarantees kWholeSets{.merge = "last-write-wins"};

Value members_named(std::string_view letters) {
  List members;
  for (const char letter : letters) members.emplace_back(Map{{"member", std::string(1, letter)}});
  return members;
}

// A set that holds a at the final read, and then gets this quiet round.
//   +b -b  add and remove b     ?b  add b without an answer     =ab  a read shows a and b     .  the store settles
Scenario round_of(const Guarantees& guarantees, const std::string& steps) {
  Scenario s = foreign_run("set");
  s.history.test.guarantees = guarantees;
  s.history.test.capabilities.emplace_back(kQuietRound);
  const Nanos settle = 2 * s.history.test.convergence_limit;
  s.invoke(0, "add", "k", Map{{"member", "a"}, {"tag", "a"}}).ok(0).wait(settle);
  s.final_read(0, "k", "n1", members_named("a")).phase(std::string(kQuietRound));
  const Value quiet = Map{{"node", "n1"}, {"quiet", true}};
  std::istringstream words(steps);
  for (std::string step; words >> step;) {
    const Value member = Map{{"member", step.substr(1)}};
    if (step[0] == '+') s.invoke(1, "add", "k", member, quiet).ok(1);
    if (step[0] == '-') s.invoke(1, "remove", "k", member, quiet).ok(1);
    if (step[0] == '?') s.invoke(2, "add", "k", member, quiet).info(2);
    if (step[0] == '=') s.invoke(1, "read", "k", {}, quiet).ok(1, members_named(step.substr(1)));
    if (step == ".") s.wait(settle);
  }
  return s;
}

std::string found_in_round(const Guarantees& guarantees, const std::string& steps) {
  return finding_of(round_of(guarantees, steps), "quiet-writes");
}

TEST(QuietWrites, MustHaveExactlyTheirEffect) {
  EXPECT_EQ(found_in_round(kWholeSets, "=a +b =a =ab"), "valid");
  EXPECT_EQ(found_in_round(kWholeSets, "=a +b . =a"), "lost addition");
  EXPECT_EQ(found_in_round(kWholeSets, "=a +b . =b"), "wrong effect");
  EXPECT_EQ(found_in_round(kWholeSets, "=a +b . =abb"), "wrong effect");
  EXPECT_EQ(found_in_round(kWholeSets, "=a +b . =ab -b . =ab"), "lost removal");
  EXPECT_EQ(found_in_round(kWholeSets, "=a +b . =ab -b . ="), "wrong effect");
}

TEST(QuietWrites, CountWithoutTheFullWaitsOnlyIfNoLagCanExplainThem) {
  EXPECT_EQ(found_in_round(kWholeSets, "=a +b =ab +c . =ac"), "valid");
  EXPECT_EQ(found_in_round({}, "=a +b =ab +c . =ac"), "wrong effect");
  EXPECT_EQ(found_in_round({}, "=a +b =ab -b . =ab"), "valid");
  EXPECT_EQ(found_in_round({.order = Guarantees::Order::kReadAfterWrite}, "=a +b =a =ab"), "lost addition");
}

TEST(QuietWrites, MayLoseToATimestampButStillMustNotChangeAnythingElse) {
  const Guarantees coarse{.merge = "last-write-wins", .clock_error = std::chrono::seconds(60)};
  EXPECT_EQ(found_in_round(coarse, "=a +b . =a"), "unknown");
  EXPECT_EQ(found_in_round(coarse, "=a +b . =ab"), "unknown") << "its loss would have been allowed";
  EXPECT_EQ(found_in_round(coarse, "=a +b . =b"), "wrong effect");
}

TEST(QuietWrites, AreNeededOnlyIfTheStoreMayUndoWrites) {
  EXPECT_EQ(found_in_round(kWholeSets, "=a ?b . =a +c . =ab"), "unknown");
  EXPECT_EQ(check(round_of({}, "=a ?b").history, "quiet-writes").verdict, Verdict::kReported);
}

TEST(QuietWrites, DoNotCountIfAStandInTookPart) {
  for (const size_t from_the_end : {1, 3}) {  // the completions of the last read, and of the write
    Scenario s = round_of(kWholeSets, "=a +b . =b");
    s.history.events[s.history.events.size() - from_the_end].fields.set("hints", 1);
    EXPECT_EQ(finding_of(s, "quiet-writes"), "unknown");
  }
}

TEST(QuietWrites, AreUnknownOnAnOverloadedMachine) {
  Scenario s = round_of(kWholeSets, "=a +b . =a");
  s.history.lateness = std::chrono::seconds(2);
  EXPECT_EQ(finding_of(s, "quiet-writes"), "unknown");
}

TEST(QuietWrites, AreHiddenFromTheCheckersOfFinalReads) {
  EXPECT_EQ(finding_of(round_of({}, "=a -a ="), "set"), "valid");
}

TEST(QuietWrites, GoToTheBusiestKeysThatHaveSettled) {
  Scenario s = foreign_run("counter");
  for (const char* key : {"idle", "busy", "busy", "open", "split", "unread"}) s.invoke(0, "add", key, 1).ok(0);
  s.invoke(1, "add", "open", 1).info(1);
  for (const char* key : {"idle", "busy", "open", "split"}) s.final_read(0, key, "n1", 1);
  s.final_read(0, "split", "n2", 0);
  EXPECT_EQ(settled_keys(CheckerInput(s.history), 9), (std::vector<std::string>{"busy", "idle"}));
}

}  // namespace
}  // namespace checkers
