// Tests the checkers `holders` and `routing`.
#include <gtest/gtest.h>

#include "tests/checkers/scenario.h"

namespace checkers {
namespace {

std::string first_anomaly(const Result& result) { return result.witnesses.empty() ? "" : result.witnesses[0].anomaly; }

// Adds a write of "k" that `nodes` acknowledged. If `homes` is given, only those nodes store the write as replicas, and
// the rest of `nodes` store it as a hint.
void acknowledged(Scenario& s, const std::vector<std::string>& nodes, const std::vector<std::string>& homes = {}) {
  static int64_t values = 0;
  Value fields(Map{{"acks", texts(nodes)}, {"hints", 0}});
  if (!homes.empty()) {
    fields.set("hints", static_cast<int64_t>(nodes.size() - homes.size()));
    fields.set("homes", texts(homes));
  }
  s.invoke(1, "write", "k", Value("v" + std::to_string(++values))).ok(1, {}, fields);
}

TEST(Holders, ByWDifferentNodesAreValid) {
  Scenario s("register", "strict");
  acknowledged(s, {"n1", "n2"});
  acknowledged(s, {"n3", "n2"});
  const Result result = check(s.history, "holders");
  EXPECT_EQ(result.verdict, Verdict::kValid) << result.summary;
}

TEST(Holders, ByFewerThanWNodesAreRejected) {
  Scenario s("register");
  acknowledged(s, {"n1", "n1"});
  const Result result = check(s.history, "holders");
  EXPECT_EQ(result.verdict, Verdict::kInvalid);
  EXPECT_EQ(first_anomaly(result), "too few holders");
}

TEST(Holders, ByHintsCountInSloppyModeAlone) {
  for (const char* mode : {"sloppy", "strict"}) {
    Scenario s("register", mode);
    acknowledged(s, {"n1", "n4"}, {"n1"});
    const Result result = check(s.history, "holders");
    EXPECT_EQ(first_anomaly(result), std::string(mode) == "strict" ? "too few holders" : "");
  }
}

TEST(Holders, ByMoreNodesThanAKeyHasHomesAreRejectedUnlessMembersChange) {
  for (const bool joined : {false, true}) {
    Scenario s("register", "strict");
    acknowledged(s, {"n1", "n2"});
    if (joined) s.fault("join", Value(Map{{"nodes", texts({"n6"})}}));
    acknowledged(s, {"n3", "n4"});
    const Result result = check(s.history, "holders");
    EXPECT_EQ(first_anomaly(result), joined ? "" : "more homes than replicas");
  }
}

TEST(Holders, AreNotAskedForWhereNoReplyNamesThem) {
  Scenario s("register");
  s.invoke(1, "write", "k", Value("v")).ok(1);
  for (const Result& result : judge(s.history).results) EXPECT_NE(result.checker, "holders");
  EXPECT_EQ(check(s.history, "holders").verdict, Verdict::kUnknown);
}

Scenario& told(Scenario& s, const char* node, int64_t epoch, const char* digest) {
  return s.fault("routing-table", Value(Map{{"node", node}, {"epoch", epoch}, {"digest", digest}}));
}

TEST(Routing, AreTheSameOnAllNodesThatKnowAnEpoch) {
  Scenario s("register");
  told(s, "n1", 1, "a");
  told(s, "n2", 1, "a");
  told(s, "n1", 2, "b");
  EXPECT_EQ(check(s.history, "routing").verdict, Verdict::kValid);
  told(s, "n2", 2, "c");
  const Result result = check(s.history, "routing");
  EXPECT_EQ(result.verdict, Verdict::kInvalid);
  EXPECT_EQ(first_anomaly(result), "two tables of one epoch");
  EXPECT_EQ(result.witnesses[0].replicas, (std::vector<std::string>{"n1", "n2"}));
}

TEST(Routing, GoBackOnlyWithALostDisk) {
  for (const bool lost : {false, true}) {
    Scenario s("register");
    told(s, "n1", 1, "a");
    told(s, "n2", 1, "a");
    told(s, "n1", 2, "b");
    if (lost) s.fault("lose-disk", Value(Map{{"nodes", texts({"n1"})}}));
    told(s, "n1", 1, "a");
    EXPECT_EQ(first_anomaly(check(s.history, "routing")), lost ? "" : "epoch went back");
  }
}

TEST(Routing, ThatOnlyOneNodeToldOfProveNothing) {
  Scenario s("register");
  told(s, "n1", 1, "a");
  told(s, "n1", 2, "b");
  told(s, "n1", 2, "b");
  EXPECT_EQ(check(s.history, "routing").verdict, Verdict::kUnknown);
}

TEST(Probes, ThatANodeRefusesAreRejectedUnlessItMayHaveLeft) {
  for (const bool leaves : {false, true}) {
    Scenario s("register");
    s.invoke(1, "write", "k", Value("v")).ok(1);
    s.fault("leave", Value(Map{{"nodes", texts({"n1"})}}), true);
    if (leaves) s.history.events.back().fields.set("error", "one node refused to let it go");
    s.fault("join", Value(Map{{"nodes", texts({"n1"})}}), true);
    s.fault("probe", Value(Map{{"node", "n1"}, {"asked", 16}, {"answered", 3}, {"error", "UNAVAIL"}}));
    EXPECT_EQ(first_anomaly(check(s.history, "availability")), leaves ? "" : "node refuses service");
  }
}

TEST(Probes, ANodeThatStillRefusesItsDamagedFilesIsUnknown) {
  const auto verdict = [](const std::string& fault, const std::string& victim, bool starts_again) {
    Scenario s("register");
    s.invoke(1, "write", "k", Value("v")).ok(1);
    s.fault(fault, Value(Map{{"nodes", texts({victim})}}), true);
    s.history.exits.push_back({.time = s.history.events.back().time, .node = "n2", .code = 255, .report = ""});
    if (starts_again) s.fault("restart", Value(Map{{"nodes", texts({"n2"})}}), false);
    s.fault("probe", Value(Map{{"node", "n2"}, {"asked", 16}, {"answered", 0}, {"error", "Connection refused"}}));
    return check(s.history, "availability").verdict;
  };
  EXPECT_EQ(verdict("flip-bit", "n2", false), Verdict::kUnknown);
  EXPECT_EQ(verdict("truncate-file", "n2", false), Verdict::kUnknown);
  EXPECT_EQ(verdict("flip-bit", "n2", true), Verdict::kInvalid) << "it runs, and does not serve";
  EXPECT_EQ(verdict("flip-bit", "n1", false), Verdict::kInvalid);
  EXPECT_EQ(verdict("kill", "n2", false), Verdict::kInvalid);
}

TEST(Probes, AFailedRemovalExcusesARefusalOnlyIfQuorumsNeedTheDeadMember) {
  const auto verdict = [](int write_quorum, bool removal_fails) {
    Scenario s("register");
    s.history.test.write_quorum = write_quorum;
    s.invoke(1, "write", "k", Value("v")).ok(1);
    s.fault("remove", Value(Map{{"nodes", texts({"n1"})}}), true);
    if (removal_fails) s.history.events.back().fields.set("error", "too few members would remain");
    s.fault("probe", Value(Map{{"node", "n2"}, {"asked", 16}, {"answered", 0}, {"error", "UNAVAIL"}}));
    return check(s.history, "availability").verdict;
  };
  EXPECT_EQ(verdict(3, true), Verdict::kUnknown);
  EXPECT_EQ(verdict(2, true), Verdict::kInvalid);
  EXPECT_EQ(verdict(3, false), Verdict::kInvalid);
}

}  // namespace
}  // namespace checkers
