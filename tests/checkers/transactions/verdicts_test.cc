// Verdicts and proofs of small hand-written histories.
#include <gtest/gtest.h>

#include <algorithm>

#include "checkers/transactions/models.h"
#include "tests/checkers/transactions/stores.h"

namespace checkers::transactions {
namespace {

// Runs the transactions one after another, each in its own process.
Scenario serially(const std::vector<std::string>& transactions, bool on_lists = false) {
  Scenario s("");
  for (size_t i = 0; i < transactions.size(); ++i) commit(s, static_cast<int64_t>(i), transactions[i], on_lists);
  return s;
}

std::string_view verdict_as(const Scenario& s, std::string_view model) {
  return to_string(judged_as(s.history, model).verdict);
}

TEST(TransactionVerdicts, AWriteSkewHidesNoFracturedRead) {
  Scenario s = serially({"w x 1, w y 1", "r x 1, w x 2, w y 2"});
  add_write_skew(s);
  EXPECT_EQ(verdict_as(s, "snapshot-isolation"), "valid");
  commit(s, 0, "r x 1, r y 2");
  const Result result = judged_as(s.history, "snapshot-isolation");
  ASSERT_EQ(result.violations, 1) << result.summary;
  EXPECT_EQ(result.witnesses[0].anomaly, "G-single-item");
  EXPECT_EQ(result.witnesses[0].events, (std::vector<int64_t>{2, 3, 8, 9}));
}

// Two keys are each written twice, and the reads do not reveal the order of the writes. Each of the four combinations
// of orders gives a dependency cycle.
TEST(TransactionVerdicts, ComeFromTryingCasesWhereNothingCanBeInferred) {
  const Scenario s = serially({"w x 1, w a 1", "w x 2, w b 1", "w y 1, w c 1", "w y 2, w d 1", "r x 1, r c 1, r d 1",
                               "r x 2, r c 1, r d 1", "r y 1, r a 1, r b 1", "r y 2, r a 1, r b 1"});
  EXPECT_EQ(verdict_as(s, "consistent-view"), "valid");
  const Result result = judged_as(s.history, "snapshot-isolation");
  ASSERT_EQ(result.violations, 1) << result.summary;
  EXPECT_EQ(result.witnesses[0].anomaly, "G-nonadjacent-item");
  EXPECT_EQ(result.witnesses[0].events.size(), 16u) << result.witnesses[0].explanation;
}

TEST(TransactionVerdicts, CountEachFaultOnce) {
  const Scenario s =
      serially({"r x nil, w x 1", "r x nil, w x 2", "w y 1, w z 1", "w y 2, w z 2", "r y 1, r z 2", "r y 2, r z 1"});
  EXPECT_EQ(judged_as(s.history, "snapshot-isolation").violations, 2);
}

TEST(TransactionVerdicts, LetTheInitialValueComeFromAWriteToo) {
  const auto verdict = [](const std::vector<std::string>& transactions) {
    return to_string(judged_as(serially(transactions).history, "", false, {.initial = Value(2)}).verdict);
  };
  EXPECT_EQ(verdict({"r x 2, w x 2", "r x 2, w x 3"}), "valid");
  EXPECT_EQ(verdict({"r x 2", "w x 3", "w x 2", "r x 2"}), "valid");
  EXPECT_EQ(verdict({"w x 2", "w x 3", "r x 2"}), "invalid");
  EXPECT_EQ(verdict_as(serially({"w x 1", "w x nil", "r x nil"}), ""), "valid");
}

TEST(TransactionProofs, DoNotBlameAFailedWriteThatBeganAfterTheRead) {
  for (const bool on_lists : {false, true}) {
    Scenario s = serially({"r x 1"}, on_lists);
    s.invoke(1, "txn", "", steps_in(on_lists ? "append x 1" : "w x 1")).fail(1);
    const Result result = judged_as(s.history, "read-committed", on_lists);
    ASSERT_EQ(result.violations, 1);
    EXPECT_EQ(result.witnesses[0].anomaly, "garbage-read");
    EXPECT_EQ(result.witnesses[0].events, (std::vector<int64_t>{0, 1}));
  }
}

TEST(TransactionProofs, BlameTheFailedWriteAndNotItsLaterRetry) {
  Scenario s("");
  s.invoke(0, "txn", "", steps_in("w x 1")).fail(0);
  commit(s, 1, "r x 1");
  commit(s, 0, "w x 1");
  const Result result = judged_as(s.history, "strict-serializable");
  ASSERT_EQ(result.violations, 1);
  EXPECT_EQ(result.witnesses[0].anomaly, "G1a");
  EXPECT_EQ(result.witnesses[0].events, (std::vector<int64_t>{0, 1, 2, 3}));
}

TEST(TransactionProofs, OfALostAppendLeaveOutWhatCameAfterTheReadThatMissesIt) {
  const Scenario s = serially({"append x 1", "r x", "append x 2", "r x 2"}, true);
  const Result result = judged_as(s.history, "strict-serializable", true);
  ASSERT_EQ(result.violations, 1) << result.summary;
  EXPECT_EQ(result.witnesses[0].events.size(), 4u) << "the append and a read: " << result.witnesses[0].explanation;
}

TEST(TransactionModels, AreKnownByAllOfEllesNames) {
  const Scenario good = serially({"w x 1", "r x 1"}), bad = serially({"w x 1", "r x 9"});
  for (const char* name : {"1SR",
                           "PL-1",
                           "PL-2",
                           "PL-2+",
                           "PL-2.99",
                           "PL-2L",
                           "PL-3",
                           "PL-3U",
                           "PL-CS",
                           "PL-FCV",
                           "PL-MSR",
                           "PL-SI",
                           "PL-SS",
                           "PRAM",
                           "ROLA",
                           "causal",
                           "causal-cerone",
                           "conflict-serializable",
                           "consistent-view",
                           "cursor-stability",
                           "forward-consistent-view",
                           "linearizable",
                           "monotonic-atomic-view",
                           "monotonic-reads",
                           "monotonic-snapshot-read",
                           "monotonic-view",
                           "monotonic-writes",
                           "parallel-snapshot-isolation",
                           "prefix",
                           "read-atomic",
                           "read-committed",
                           "read-uncommitted",
                           "read-your-writes",
                           "repeatable-read",
                           "sequential",
                           "serializable",
                           "session-serializable",
                           "snapshot-isolation",
                           "strict-serializable",
                           "strong-PL-1",
                           "strong-PL-2",
                           "strong-read-committed",
                           "strong-read-uncommitted",
                           "strong-serializable",
                           "strong-session-PL-1",
                           "strong-session-PL-2",
                           "strong-session-read-committed",
                           "strong-session-read-uncommitted",
                           "strong-session-serializable",
                           "strong-session-snapshot-isolation",
                           "strong-snapshot-isolation",
                           "update-atomic",
                           "update-serializable",
                           "view-serializable",
                           "writes-follow-reads"}) {
    const std::optional<Model> model = model_named(name);
    ASSERT_TRUE(model.has_value()) << name;
    EXPECT_EQ(verdict_as(good, name), "valid") << name;
    EXPECT_EQ(verdict_as(bad, name), model->level == Level::kReadUncommitted ? "valid" : "invalid") << name;
  }
}

TEST(TransactionModels, ReadUncommittedAllowsThatAnUnansweredTransactionHasFailed) {
  for (const char* read : {"append x 3, r x 1 3", "r x 2"}) {
    for (const bool is_answered : {false, true}) {
      Scenario s("");
      s.invoke(1, "txn", "", steps_in("append x 1, append x 2", true));
      commit(s, 0, read, true);
      if (is_answered) s.ok(1);
      EXPECT_EQ(to_string(judged_as(s.history, "read-uncommitted", true).verdict), is_answered ? "invalid" : "valid");
      EXPECT_EQ(judged_as(s.history, "read-committed", true).verdict, Verdict::kInvalid);
    }
  }
}

TEST(TransactionModels, ReadUncommittedTakesNoOrderOfWritesFromReadsThatDisagree) {
  const auto verdict = [](const char* first, const char* second) {
    const Scenario s = serially({"append x 1, append y 1", "append x 2, append y 2", "r y 1 2", first, second}, true);
    return to_string(judged_as(s.history, "read-uncommitted", true).verdict);
  };
  EXPECT_EQ(verdict("r x 2 1", "r x 1 2"), "valid");
  EXPECT_EQ(verdict("r x 1 2", "r x 2 1"), "valid");
  EXPECT_EQ(verdict("r x 2 1", "r x 2"), "invalid");
}

TEST(TransactionModels, ReadUncommittedTakesTheOrderOfWritesFromBehindARollback) {
  for (const auto& [read, verdict] : {std::pair("r x 1 2", "valid"), {"r x 2 1", "invalid"}, {"r x 2", "invalid"}}) {
    Scenario s = serially({"append x 1, append y 1", "append x 2, append y 2", "r y 1 2", read}, true);
    s.invoke(8, "txn", "", steps_in("append x 7, append x 8, append x 9", true));
    commit(s, 9, "r x 7 8 9", true);
    s.fail(8);
    const Result result = judged_as(s.history, "read-uncommitted", true);
    EXPECT_EQ(to_string(result.verdict), verdict) << read;
    for (const Witness& witness : result.witnesses) EXPECT_FALSE(witness.explanation.contains("of what was written"));
  }
}

TEST(TransactionModels, ComeBeforeThoseThatTheyImply) {
  const std::vector<Model>& all = all_models();
  for (size_t i = 0; i < all.size(); ++i) {
    for (size_t j = 0; j < i; ++j) EXPECT_FALSE(implies(all[i], all[j])) << name_of(all[i]) << ", " << name_of(all[j]);
  }
}

TEST(TransactionModels, CausalAllowsALostUpdateButNoEffectWithoutItsCause) {
  EXPECT_EQ(verdict_as(serially({"r x nil, w x 1", "r x nil, w x 2"}), "causal"), "valid");
  EXPECT_EQ(verdict_as(serially({"w x 1", "r x 1, w y 1", "r y 1, r x nil"}), "causal"), "invalid");
  Scenario disagreement("");
  for (const int64_t process : {0, 1}) commit(disagreement, process, process == 0 ? "w x 1" : "w x 2");
  for (const int64_t process : {0, 1}) commit(disagreement, process, process == 0 ? "r x 2" : "r x 1");
  EXPECT_EQ(verdict_as(disagreement, "causal-cerone"), "valid") << "it knows no sessions";
  const Result result = judged_as(disagreement.history, "causal");
  EXPECT_EQ(result.witnesses.at(0).anomaly, "causality-violation-process");
}

TEST(TransactionModels, WithoutACheckOfTheirOwnAreUnknownBetweenStrongerAndWeakerOnes) {
  const Scenario long_fork = serially({"w x 1", "w y 1", "r x 1, r y nil", "r x nil, r y 1"});
  EXPECT_EQ(verdict_as(long_fork, "causal-cerone"), "valid") << "parallel snapshot isolation holds";
  EXPECT_EQ(verdict_as(long_fork, "prefix"), "unknown");
  const Scenario fractured = serially({"w x 1, w y 1", "r x nil, r y 1"});
  EXPECT_EQ(verdict_as(fractured, "prefix"), "invalid") << "read atomic does not hold";
  EXPECT_EQ(verdict_as(fractured, "monotonic-view"), "unknown");
}

}  // namespace
}  // namespace checkers::transactions
