// Tests which violation leads.
#include "harness/report/findings.h"

#include <gmock/gmock.h>

#include "harness/search/fuzz/play.h"

namespace harness {
namespace {

using testing::ElementsAre;

checkers::Result violation_of(const std::string& checker, const std::string& anomaly, std::vector<int64_t> events,
                              const std::string& signature = "") {
  checkers::Result result;
  result.checker = checker;
  result.verdict = checkers::Verdict::kInvalid;
  result.witnesses = {{.anomaly = anomaly,
                       .key = checker,
                       .events = std::move(events),
                       .replicas = {},
                       .explanation = "",
                       .signature = signature}};
  return result;
}

std::vector<std::string> checkers_in_report(const checkers::Judgement& judgement, std::string_view first = {}) {
  std::vector<std::string> names;
  for (const Finding& finding : findings_of(judgement, first)) names.push_back(finding.lead->checker);
  return names;
}

TEST(Ranking, IsTheSameInReportsAndSearches) {
  checkers::Judgement judgement;
  judgement.results = {violation_of("convergence", "replicas differ", {1}),
                       violation_of("assertions", "failed assertion", {}),
                       violation_of("linearizable", "stale read", {2}), violation_of("set", "lost addition", {3}),
                       violation_of("crashes", "crash", {}, "signal 11")};
  const auto order = ElementsAre("crashes", "set", "linearizable", "assertions", "convergence");
  EXPECT_THAT(checkers_in_report(judgement), order);
  std::vector<std::string> of_search;
  for (const FailureClass& each : classes_of(judgement)) of_search.push_back(each.checker);
  EXPECT_THAT(of_search, order);
  EXPECT_EQ(checkers_in_report(judgement, "linearizable").front(), "linearizable");
}

TEST(Ranking, PutsAnInternalCheckOfTheBuiltInNodeLast) {
  checkers::Judgement judgement;
  judgement.results = {violation_of("crashes", "error report", {}), violation_of("convergence", "replicas differ", {})};
  EXPECT_THAT(checkers_in_report(judgement), ElementsAre("convergence", "crashes"));
}

}  // namespace
}  // namespace harness
