// Tests histories of transactions as the harness records them, with the promised isolation level in the header.
#include <gtest/gtest.h>

#include "checkers/check_options.h"
#include "tests/checkers/scenario.h"

namespace checkers {
namespace {

// A list of one step. Compilers disagree on whether List{List{…}} is one list or two.
List only(const List& step) { return List{Value(step)}; }

// Two transactions, each of which misses the other's write.
Scenario write_skew(const std::string& isolation) {
  Scenario s("append");
  s.history.test.isolation = isolation;
  s.invoke(0, "txn", "", List{List{"r", 1, {}}, List{"append", 2, 1}});
  s.invoke(1, "txn", "", List{List{"r", 2, {}}, List{"append", 1, 1}});
  s.ok(0, List{List{"r", 1, {}}, List{"append", 2, 1}}).ok(1, List{List{"r", 2, {}}, List{"append", 1, 1}});
  s.invoke(0, "txn", "", List{List{"r", 1, {}}, List{"r", 2, {}}});
  s.ok(0, List{List{"r", 1, List{1}}, List{"r", 2, List{1}}});
  return s;
}

TEST(RunsOfTransactions, AreHeldToWhatWasPromised) {
  EXPECT_EQ(check(write_skew("snapshot-isolation").history, "list-append").verdict, Verdict::kValid);
  EXPECT_EQ(check(write_skew("serializable").history, "list-append").verdict, Verdict::kInvalid);
  const Judgement other = judge(write_skew("snapshot-isolation").history, {.isolation = "serializable"});
  EXPECT_EQ(result_of(other, "list-append").verdict, Verdict::kInvalid) << "unless somebody asks for more";
}

TEST(RunsOfTransactions, AreJudgedUntilTooManyDisksWereLost) {
  const auto emptied = [](const List& nodes) {
    Scenario s("append");
    s.history.test.isolation = "strict-serializable";
    s.invoke(0, "txn", "", only(List{"append", 1, 1})).ok(0);
    s.invoke(0, "txn", "", only(List{"r", 1, {}})).ok(0, only(List{"r", 1, List{1}}));
    s.fault("lose-disk", Map{{"nodes", nodes}});
    s.invoke(0, "txn", "", only(List{"r", 1, {}})).ok(0, only(List{"r", 1, {}}));
    return check(s.history, "list-append");
  };
  EXPECT_EQ(emptied(List{"n1"}).verdict, Verdict::kInvalid) << "two of three still have it";
  const Result excused = emptied(List{"n1", "n2"});
  EXPECT_EQ(excused.verdict, Verdict::kValid);
  EXPECT_EQ(excused.gaps.at(0).gap, Gap::kOperationsAfterWipe);
}

TEST(RunsOfTransactions, SayWhichModelWasPromised) {
  const std::vector<Promise> promises = derive_promises(write_skew("snapshot-isolation").history.test);
  ASSERT_FALSE(promises.empty());
  EXPECT_EQ(promises.front().checker, "list-append");
  EXPECT_EQ(promises.front().text, "transactions satisfy snapshot-isolation");
}

}  // namespace
}  // namespace checkers
