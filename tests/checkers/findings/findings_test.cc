#include <gtest/gtest.h>

#include <set>

#include "checkers/explain.h"
#include "checkers/findings/stored.h"

namespace checkers {
namespace {

std::vector<Text::Kind> kinds_of_parts(const Text& text) {
  std::vector<Text::Kind> kinds;
  kinds.reserve(text.parts.size());
  for (const Text::Part& part : text.parts) kinds.push_back(part.kind);
  return kinds;
}

TEST(Anomalies, EachHasANameAndATitleOfItsOwn) {
  std::set<std::string> titles;
  for (int number = 0; number < static_cast<int>(Anomaly::kOther); ++number) {
    const auto anomaly = static_cast<Anomaly>(number);
    EXPECT_EQ(anomaly_named(to_string(anomaly)), anomaly) << to_string(anomaly);
    EXPECT_TRUE(titles.insert(title_of_anomaly(to_string(anomaly))).second) << to_string(anomaly);
    EXPECT_NO_THROW(conclusion_of_anomaly(to_string(anomaly), "{k}"));
  }
  EXPECT_EQ(anomaly_named("G0-realtime"), Anomaly::kG0);
  EXPECT_EQ(anomaly_named("lost patience"), Anomaly::kOther);
}

TEST(Gaps, EachHasANameOfItsOwnThatEarlierReleasesWouldGroupAlike) {
  Result result;
  std::set<std::string> groups;
  for (int number = 0; number <= static_cast<int>(Gap::kOther); ++number) {
    result.leave_out(static_cast<Gap>(number), 2, "{n1}");
    EXPECT_TRUE(groups.insert(result.gaps.back().group()).second);
    EXPECT_EQ(result.gaps.back().group(), group_of_gap(result.left_out.back().what));
    EXPECT_NO_THROW(result.gaps.back().text());
  }
}

TEST(Texts, DataIsNeverInterpreted) {
  using enum Text::Kind;
  const std::string data = "{A} {} {0}\nevent 2";
  const Text text("{A}{1}{0}\n{2}", data, Value(data), moment(7));
  ASSERT_EQ(kinds_of_parts(text), (std::vector{kName, kValue, kWords, kBreak, kMoment}));
  EXPECT_EQ(text.parts[1].text, to_json(Value(data)));
  EXPECT_EQ(text.parts[2].text, data);
  EXPECT_EQ(text.parts[4].event, 7);
}

TEST(Proofs, AreReadBackFromTheResultsAsTheyWere) {
  const Event call{.index = 4, .f = "write", .key = "a. Let B = b", .value = "x. Y", .fields = {}};
  const Operation write{.invocation = &call, .invoked = 4, .op = Op::kWrite};
  Judgement judgement;
  judgement.results.emplace_back().witnesses = {prove(Anomaly::kLostWrite, {&write}, Text("{A}.\n{}.", moment(4)))};
  const Judgement stored = stored_judgement(to_value(judgement));
  const Proof& proof = stored.results.at(0).witnesses.at(0).proof;
  ASSERT_EQ(proof.definitions.size(), 1U);
  EXPECT_EQ(proof.definitions[0].event, 4);
  EXPECT_EQ(proof.steps.size(), 2U);
  EXPECT_EQ(to_value(stored), to_value(judgement));
}

TEST(Proofs, AreDerivedFromAPlainExplanationWithoutSplittingItsValues) {
  const std::string text = R"(It is lost. Let A = a write of "x. Y, C = z", B = a read. Yet B missed it.)";
  const Witness witness = with_proof(make_witness("mine", {}, text));
  EXPECT_EQ(witness.explanation, text);
  EXPECT_EQ(witness.proof.str("|"), R"(It is lost.|Let A = a write of "x. Y, C = z",|B = a read.|Yet B missed it.)");
}

TEST(Exits, TheirCausesAreDecodedFromTheReportsOfStoredHistories) {
  const auto cause = [](const char* report) { return cause_of_exit({.node = "n1", .report = report}).kind; };
  EXPECT_EQ(cause("A rule is broken: n1 reused a dot"), ExitCause::kBrokenRule);
  EXPECT_EQ(cause("A rule is broken: the run passed its budget of 9 events"), ExitCause::kRunBudget);
  EXPECT_EQ(cause("The harness ended this node: its processes used 9 MB"), ExitCause::kNodeLimit);
  EXPECT_EQ(cause("panic: A rule is broken: "), ExitCause::kProcess);
}

}  // namespace
}  // namespace checkers
