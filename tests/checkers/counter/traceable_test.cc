// A proof names the updates that explain a wrong sum, and no others.
#include <gtest/gtest.h>

#include <set>

#include "tests/checkers/end_of_run/foreign_run.h"

namespace checkers {
namespace {

Scenario counter_with(const std::vector<int64_t>& amounts) {
  Scenario s = foreign_run("counter");
  for (const int64_t amount : amounts) s.invoke(0, "add", "k", amount).ok(0);
  return s;
}

// The anomaly of a final read of `sum`, and the amounts of the updates that its witness has.
std::pair<std::string, std::set<int64_t>> blamed_for(Scenario s, int64_t sum) {
  s.final_read(1, "k", "n1", sum);
  const Result result = check(s.history, "counter");
  if (result.witnesses.empty()) return {std::string(to_string(result.verdict)), {}};
  const Witness& witness = result.witnesses.front();
  std::set<int64_t> amounts;
  for (const Event& event : s.history.events) {
    const std::string mention = std::to_string(event.value.integer()) + " (event " + std::to_string(event.index) + ")";
    if (event.f == "add" && witness.explanation.find(mention) != std::string::npos)
      amounts.insert(event.value.integer());
  }
  return {witness.anomaly, amounts};
}

TEST(Traceable, EveryWayOfApplyingTheUpdatesIsToldApart) {
  const std::vector<int64_t> amounts = {-1, 4, -16, 64};
  for (unsigned times = 0; times < 256; ++times) {
    int64_t sum = 0;
    std::set<int64_t> wrong;
    for (size_t k = 0; k < amounts.size(); ++k) {
      sum += amounts[k] * (times >> 2 * k & 3);
      if ((times >> 2 * k & 3) != 1) wrong.insert(amounts[k]);
    }
    const auto [anomaly, blamed] = blamed_for(counter_with(amounts), sum);
    EXPECT_EQ(anomaly == "valid", wrong.empty()) << sum;
    EXPECT_EQ(blamed, wrong) << sum;
  }
}

TEST(Traceable, AnUnansweredUpdateHidesNoLossAndIsNotBlamed) {
  Scenario s = counter_with({1, 4});
  s.invoke(2, "add", "k", 16).info(2).invoke(3, "add", "k", 64).fail(3);
  EXPECT_EQ(blamed_for(s, 21).first, "valid");
  EXPECT_EQ(blamed_for(s, 17), (std::pair<std::string, std::set<int64_t>>("lost increment", {4})));
  EXPECT_EQ(blamed_for(s, 69), (std::pair<std::string, std::set<int64_t>>("failed increment counted", {64})));
}

TEST(Traceable, AReadWithinTheBoundsStillShowsAnUpdateThatCountedTwice) {
  Scenario s = counter_with({1, 4, -16});
  EXPECT_EQ(finding_of(s.read(1, "k", -10), "counter"), "increment counted twice");
}

TEST(Traceable, AnotherCounterNamesAnUpdateOnlyIfNoOtherExplainsTheSum) {
  EXPECT_EQ(blamed_for(counter_with({-1, 4, 5, 5, 1, -5, 5}), 10),
            (std::pair<std::string, std::set<int64_t>>("lost increment", {4})));
  EXPECT_TRUE(blamed_for(counter_with({4, 5, 4}), 9).second.empty());
  EXPECT_TRUE(blamed_for(counter_with({1, 3, 4}), 4).second.empty());
  EXPECT_EQ(blamed_for(counter_with({3, -3, 5}), 2), (std::pair<std::string, std::set<int64_t>>("sum too low", {})));
}

}  // namespace
}  // namespace checkers
