// Properties of the transaction and bank workloads that the checkers rely on.
#include <gtest/gtest.h>

#include <map>
#include <set>

#include "tests/workloads/drive.h"

namespace workloads {
namespace {

using checkers::Value;

class Transactions : public testing::TestWithParam<const char*> {};
INSTANTIATE_TEST_SUITE_P(Workloads, Transactions, testing::Values("append", "txn-register"), [](const auto& workload) {
  return std::string(workload.param) == "append" ? "OnLists" : "OnRegisters";
});

TEST_P(Transactions, WriteAValueToAKeyOnce) {
  const Driven run = drive({.workload = GetParam(), .fail_percent = 30});
  std::set<std::pair<int64_t, int64_t>> written;
  size_t reads = 0;
  for (const Step& step : run.steps) {
    for (const Value& each : step.operation.value.list()) {
      const checkers::List& words = each.list();
      if (words[0].string() == "r") {
        ++reads;
        EXPECT_TRUE(words[2].is_null());
      } else {
        ASSERT_TRUE(written.emplace(words[1].integer(), words[2].integer()).second) << to_text(step.operation);
      }
    }
  }
  EXPECT_GT(written.size(), 20'000u);
  EXPECT_GT(reads, 20'000u);
}

TEST_P(Transactions, LeaveAKeyBeforeItIsLongAndReadItAtTheEnd) {
  const Driven run = drive({.workload = GetParam()});
  std::map<std::string, int> uses;
  for (const Step& step : run.steps) {
    for (const Value& each : step.operation.value.list()) ++uses[std::to_string(each.list()[1].integer())];
  }
  for (const auto& [key, count] : uses) EXPECT_LE(count, 200) << key;
  const std::set<std::string> named(run.written_keys.begin(), run.written_keys.end());
  EXPECT_EQ(named.size(), run.written_keys.size());
  for (const auto& [key, count] : uses) EXPECT_EQ(named.count(key), 1u) << key;
  const Operation last = make_workload(GetParam(), {})->final_read("17");
  EXPECT_EQ(to_json(last.value), R"([["r",17,null]])");
  EXPECT_TRUE(last.final);
}

TEST(Bank, TransfersGoFromOneAccountToAnother) {
  const Driven run = drive({.workload = "bank"});
  std::set<int64_t> used;
  for (const Step& step : run.steps) {
    if (step.operation.f != "transfer") continue;
    const Value& transfer = step.operation.value;
    EXPECT_NE(transfer["from"].integer(), transfer["to"].integer());
    EXPECT_GT(transfer["amount"].integer(), 0);
    used.insert({transfer["from"].integer(), transfer["to"].integer()});
  }
  EXPECT_EQ(used, (std::set<int64_t>{1, 2, 3, 4, 5, 6, 7, 8}));
}

TEST(Transactions, KeepToTheLengthAndTheWritesPerKeyThatAreAskedFor) {
  for (const char* name : {"append", "txn-register"}) {
    const auto workload =
        make_workload(name, {.keys_at_once = 3, .shape = {.txn_length = 2, .writes_per_key = 5}, .zeros = true});
    Random random(1);
    size_t longest = 0;
    int64_t least_key = 1, most_writes = 0;
    for (int i = 0; i < 1000; ++i) {
      const Operation operation = workload->next(0, random);
      longest = std::max(longest, operation.value.list().size());
      for (const checkers::Value& step : operation.value.list()) {
        least_key = std::min(least_key, step.list()[1].integer());
        most_writes = std::max(most_writes, step.list()[2].integer());  // the n-th write to a key has the value n
      }
    }
    EXPECT_EQ(longest, 2U) << name;
    EXPECT_EQ(least_key, 0) << name;
    EXPECT_EQ(most_writes, 5) << name;
  }
}

TEST(OperationWords, ATransactionsStepsAreAKeyEach) {
  const auto parsed = parse_operation({"append.txn", "r", "3", "append", "4"});
  ASSERT_TRUE(parsed) << parsed.error();
  EXPECT_EQ(to_json(make_workload("append", {})->bind(0, *parsed).value), R"([["r",3,null],["append",4,1]])");
  const std::string expected =
      "append.txn: expected up to 100 operations, each r KEY or append KEY, where KEY is 0 or more";
  for (const std::vector<std::string>& wrong : std::vector<std::vector<std::string>>{{"append.txn"},
                                                                                     {"append.txn", "r"},
                                                                                     {"append.txn", "w", "3"},
                                                                                     {"append.txn", "r", "-1"},
                                                                                     {"append.txn", "r", "x"}}) {
    const auto refused = parse_operation(wrong);
    ASSERT_FALSE(refused);
    EXPECT_EQ(refused.error(), expected);
  }
  for (const std::vector<std::string>& wrong : std::vector<std::vector<std::string>>{
           {"bank.transfer", "1", "1", "5"}, {"bank.transfer", "1", "9", "5"}, {"bank.transfer", "1", "2", "-5"}}) {
    EXPECT_EQ(parse_operation(wrong).error(),
              "bank.transfer: expected FROM TO AMOUNT, with two account numbers from 1 to 8");
  }
  EXPECT_EQ(parse_operation({"bank.read", "x"}).error(), "bank.read: expected no arguments");
}

}  // namespace
}  // namespace workloads
