#include "checkers/judge/coverage.h"

#include <gtest/gtest.h>

#include "tests/checkers/end_of_run/foreign_run.h"

namespace checkers {
namespace {

Scenario good_run() {
  Scenario s = foreign_run("register");
  s.invoke(0, "write", "k", "a", through("n1")).ok(0).read(0, "k", texts({"a"})).phase("heal");
  s.final_read(9, "k", "n1", texts({"a"})).final_read(9, "k", "n2", texts({"a"}));
  return s;
}

TEST(Coverage, APromisedRowWithoutAResultIsUnknown) {
  Scenario s = good_run();
  ASSERT_EQ(judge(s.history).verdict, Verdict::kValid);
  s.history.test.promises.push_back({"fairness", Promise::Status::kNotJudged, "clients take turns"});
  EXPECT_EQ(judge(s.history).verdict, Verdict::kValid);
  s.history.test.promises.back().status = Promise::Status::kPromised;
  const Judgement judgement = judge(s.history);
  EXPECT_EQ(judgement.verdict, Verdict::kUnknown);
  EXPECT_EQ(result_of(judgement, "fairness").summary, "no checker covered this guarantee: clients take turns");
}

TEST(Coverage, NoPromisedRowCanDoWithoutItsResultOrItsEvidence) {
  const History history = good_run().history;
  const std::vector<Result> all = judge(history).results;
  for (const Promise& row : history.test.promises) {
    if (row.status != Promise::Status::kPromised) continue;
    const auto is_row = [&row](const Result& result) { return result.checker == row.checker; };
    std::vector<Result> missing = all, unproven = all;
    std::erase_if(missing, is_row);
    std::find_if(unproven.begin(), unproven.end(), is_row)->evidence.clear();
    for (std::vector<Result>* results : {&missing, &unproven}) {
      demand_every_promise(history.test, *results);
      EXPECT_EQ(std::find_if(results->begin(), results->end(), is_row)->verdict, Verdict::kUnknown) << row.checker;
    }
  }
}

TEST(Coverage, ToReportIsNotToJudge) {
  // A run normally ends with requests that test availability after the last fault. This run has none.
  Scenario s("cart");
  s.history.test.promises = derive_promises(s.history.test);
  s.add(0, "k", "milk", 1, "s0:1");
  EXPECT_EQ(check(s.history, "availability").verdict, Verdict::kReported);
  EXPECT_EQ(result_of(judge(s.history), "availability").verdict, Verdict::kUnknown);
}

TEST(Coverage, ARowThatOnlyAnEarlierVersionPrintedIsNotDemanded) {
  Scenario s = good_run();
  s.history.test.promises = {{"availability", Promise::Status::kPromised, "every node serves reads and writes"}};
  EXPECT_EQ(judge(s.history).verdict, Verdict::kValid);
}

TEST(Coverage, ThatNobodyCrashedIsNotEnough) {
  Scenario s("a workload without checkers");
  s.invoke(0, "ping", "k").ok(0);
  EXPECT_EQ(judge(s.history).verdict, Verdict::kUnknown);
}

TEST(Coverage, AKindOfOperationThatNeverSucceededIsUnknown) {
  Scenario s = good_run();
  s.invoke(1, "cas", "k", texts({"a", "b"})).fail(1);
  EXPECT_EQ(judge(s.history).verdict, Verdict::kUnknown);
}

}  // namespace
}  // namespace checkers
