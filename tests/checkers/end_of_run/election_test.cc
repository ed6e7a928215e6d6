// The checker `election`. Whole nodes with mistakes are in lab/15-elect-a-leader/solutions.
#include <gtest/gtest.h>

#include "tests/checkers/end_of_run/foreign_run.h"

namespace checkers {
namespace {

// Three nodes, which have 10 s to elect a leader.
class Elections : public testing::Test {
 protected:
  void says(const std::string& node, int term, const Value& leader = {}) {
    s.invoke(0, "read", "leader", {}, through(node)).ok(0, Map{{"term", term}, {"leader", leader}});
  }
  void inject(const std::string& effect, const Value& value) {
    s.fault("a-fault", value).history.events.back().fields.set("effect", effect);
  }
  void cut(const std::vector<std::vector<std::string>>& links) {
    List cuts;
    for (const auto& link : links) cuts.push_back(texts(link));
    inject("cut", Map{{"cuts", std::move(cuts)}});
  }
  void isolate_n1() { cut({{"n1", "n2"}, {"n1", "n3"}, {"n2", "n1"}, {"n3", "n1"}}); }
  void wait_seconds(int time) { s.wait(std::chrono::seconds(time)); }
  std::string finding() const { return finding_of(s, "election"); }

  Scenario s = foreign_run("election");
};

TEST_F(Elections, WithoutAnyLeaderAreUnknown) {
  says("n1", 0);
  EXPECT_EQ(finding(), "unknown");
}

TEST_F(Elections, MayGiveEachTermOneLeader) {
  says("n1", 1, "n1");
  says("n2", 2, "n2");
  says("n1", 1, "n1");
  EXPECT_EQ(finding(), "valid");
  says("n3", 2, "n3");
  EXPECT_EQ(finding(), "two leaders");
}

TEST_F(Elections, NeedAMajorityThatHasReachedTheTerm) {
  says("n2", 0);
  says("n1", 1, "n1");
  says("n3", 0);
  EXPECT_EQ(finding(), "valid") << "n2 may have voted since it was asked";
  says("n2", 0);
  EXPECT_EQ(finding(), "leader without a majority");
}

TEST_F(Elections, NeverLowerATermExceptAtARestart) {
  says("n1", 1, "n1");
  says("n2", 3);
  inject("up", Map{{"nodes", texts({"n2"})}});
  says("n2", 2);
  EXPECT_EQ(finding(), "valid");
  says("n2", 1);
  EXPECT_EQ(finding(), "term went back");
}

TEST_F(Elections, MustReplaceALeaderThatIsCutOffInTime) {
  says("n1", 1, "n1");
  isolate_n1();
  wait_seconds(9);
  for (const char* node : {"n2", "n3"}) says(node, 1, "n1");
  wait_seconds(1);
  says("n1", 1, "n1");
  EXPECT_EQ(finding(), "valid") << "a minority may believe anything";
  for (const char* node : {"n2", "n3"}) says(node, 1, "n1");
  EXPECT_EQ(finding(), "no leader");
}

TEST_F(Elections, MustEndWhileNothingFails) {
  wait_seconds(10);
  for (const char* node : {"n1", "n2"}) says(node, 1, "n1");
  EXPECT_EQ(finding(), "valid");
  says("n2", 2, "n1");
  EXPECT_EQ(finding(), "unstable leader");
}

TEST_F(Elections, MayGoOnWhileANodeOutsideTheMajorityDisturbsIt) {
  says("n1", 1, "n1");
  cut({{"n2", "n1"}, {"n3", "n1"}});
  wait_seconds(10);
  for (const char* node : {"n2", "n3"}) says(node, 5);
  EXPECT_EQ(finding(), "valid");
}

TEST_F(Elections, MayGoOnUnderAFaultOfUnknownEffect) {
  says("n1", 1, "n1");
  inject("slow", {});
  wait_seconds(10);
  for (const char* node : {"n2", "n3"}) says(node, 5);
  EXPECT_EQ(finding(), "valid");
}

}  // namespace
}  // namespace checkers
