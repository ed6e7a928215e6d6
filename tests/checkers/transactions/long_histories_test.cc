// Tests histories of thousands of transactions. The histories of a correct store must be valid, and one planted error
// must give one violation.
#include <gtest/gtest.h>

#include <map>

#include "tests/checkers/transactions/stores.h"

namespace checkers::transactions {
namespace {

History history_of(const SnapshotStore& store) {
  Scenario s("");
  Random random(1);
  store.run(s, random, 3'000);
  return s.history;
}

void expect_strongest(const SnapshotStore& store, const std::string& model) {
  const Result result = judged_as(history_of(store), model, store.on_lists);
  EXPECT_EQ(result.verdict, Verdict::kValid) << result.summary;
  EXPECT_EQ(result.details["strongest_that_holds"].list().at(0).string(), model) << result.summary;
  EXPECT_TRUE(result.details["undecided"].list().empty()) << result.summary;
}

TEST(LongHistories, OfCorrectStoresAreValid) {
  for (const bool on_lists : {false, true}) {
    expect_strongest({.on_lists = on_lists}, "strong-snapshot-isolation");
    expect_strongest({.on_lists = on_lists, .staleness = 20}, "snapshot-isolation");
    expect_strongest({.on_lists = on_lists, .serializable = true}, "strict-serializable");
    expect_strongest({.on_lists = on_lists, .staleness = 20, .serializable = true}, "serializable");
  }
}

// Two transactions each write x and y. After `distance` more transactions, a read sees x from one writer and y from the
// other.
History with_fractured_read(uint32_t distance) {
  Scenario s("");
  Random random(1);
  SnapshotStore().run(s, random, 600);
  commit(s, 1, "w x 1, w y 1");
  commit(s, 2, "r x 1, r y 1, w x 2, w y 2");
  SnapshotStore().run(s, random, distance, 1'000);
  commit(s, 3, "r x 1, r y 2");
  SnapshotStore().run(s, random, 600, 2'000);
  return s.history;
}

TEST(LongHistories, SLOW_WithOneFaultHaveOneViolationAtAnyDistance) {
  for (const uint32_t distance : {10U, 7'000U}) {
    const History history = with_fractured_read(distance);
    for (const char* model : {"snapshot-isolation", "strong-snapshot-isolation"}) {
      const Result result = judged_as(history, model);
      ASSERT_EQ(result.violations, 1) << result.summary;
      for (const int64_t event : result.witnesses[0].events)
        EXPECT_LE(history.events[static_cast<size_t>(event)].process, 3) << result.witnesses[0].explanation;
      EXPECT_EQ(result.details["strongest_that_holds"], Value(List(1, "strong-read-committed")));
    }
  }
}

// Changes one read of a long history to the previous value. The checker must still reach a verdict, which may be valid
// or invalid.
TEST(LongHistories, SLOW_WithOneWrongReadAreDecided) {
  Scenario s("");
  Random random(1);
  SnapshotStore().run(s, random, 800);
  std::map<int64_t, std::vector<Value>> shown;  // for each key: the values that reads showed
  int broken = 0, tried = 0;
  for (size_t i = 0; i < s.history.events.size() && tried < 40; ++i) {
    List steps = s.history.events[i].value.list();
    const List read = steps[0].list();
    if (s.history.events[i].type != EventType::kOk || read[0].string() != "r") continue;
    std::vector<Value>& values = shown[read[1].integer()];
    if (values.empty() || !(values.back() == read[2])) values.push_back(read[2]);
    if (values.size() < 3 || steps.size() < 3) continue;
    History history = s.history;
    steps[0] = List{read[0], read[1], values[values.size() - 2]};
    history.events[i].value = steps;
    const Result result = judged_as(history, "snapshot-isolation");
    EXPECT_NE(result.verdict, Verdict::kUnknown) << result.summary;
    EXPECT_LE(result.violations, 1) << result.summary;
    broken += result.verdict == Verdict::kInvalid;
    ++tried;
  }
  EXPECT_GT(broken, 5);
}

// This history forces a long search. Each read returns nil, which may be the initial value or a nil that a transaction
// wrote. For every read, the checker tries the wrong explanation first.
TEST(LongHistories, SLOW_AreUnknownIfTheTimeBudgetIsSpent) {
  Scenario s("");
  for (int key = 0; key < 1'000; key += 2) {
    s.invoke(0, "txn", "", List{List{"w", key, Value()}, List{"w", key + 1, 1}});
    s.invoke(1, "txn", "", List{List{"r", key, Value()}, List{"r", key + 1, Value()}}).ok(0).ok(1);
  }
  int hours = 0;
  const Result result = judged_as(s.history, "", false, {.clock = [&] { return std::chrono::hours(++hours); }});
  EXPECT_EQ(result.verdict, Verdict::kUnknown);
  EXPECT_NE(result.advice.find("--time-budget"), std::string::npos) << result.summary;
  EXPECT_EQ(judged_as(s.history, "").verdict, Verdict::kValid) << "with enough time";
}

TEST(LongHistories, SLOW_AreUnknownIfTheMemoryBudgetIsTooSmall) {
  const Result result = judged_as(history_of({}), "snapshot-isolation", false, {.memory_budget_bytes = 1'000});
  EXPECT_EQ(result.verdict, Verdict::kUnknown);
  EXPECT_NE(result.advice.find("--memory-budget"), std::string::npos) << result.summary;
  EXPECT_TRUE(result.details["strongest_that_holds"].list().empty()) << "nothing was established";
}

// Checks a history in which one write stays pending during thousands of transactions. That write's value is read after
// 500 other writes, and again at the end. If `replaced_between` is true, the key is also overwritten between the two
// reads.
Result judged_with_a_lasting_write(bool replaced_between) {
  Scenario s("");
  const auto whole = [&](int64_t process, const List& asked, const List& answered) {
    s.invoke(process, "txn", "", List(1, asked)).ok(process, List(1, answered));
  };
  s.invoke(1, "txn", "", List(1, List{"w", "x", -1}));
  for (int i = 0; i < 2'000; ++i) {
    if (i < 500 || replaced_between) whole(2, {"w", "x", i}, {"w", "x", i});
    if (i == 500 || i == 1'999) whole(3, {"r", "x", Value()}, {"r", "x", -1});
    whole(4, {"w", "y", i}, {"w", "y", i});
  }
  s.ok(1);
  return check(s.history, "rw-register");
}

TEST(LongHistories, AreJudgedByAWriteThatLastsToo) {
  EXPECT_EQ(judged_with_a_lasting_write(false).verdict, Verdict::kValid);
  const Result result = judged_with_a_lasting_write(true);
  EXPECT_EQ(result.verdict, Verdict::kInvalid);
  ASSERT_FALSE(result.witnesses.empty());
  EXPECT_FALSE(result.witnesses[0].cycle.empty()) << "it has a short proof";
}

}  // namespace
}  // namespace checkers::transactions
