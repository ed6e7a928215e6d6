// Locks and queues: every operation must be legal, however the client's earlier operations ended.
#include <gtest/gtest.h>

#include <set>

#include "tests/workloads/drive.h"

namespace workloads {
namespace {

using checkers::EventType;

TEST(Lock, AtTheEndOnlyOneThatMayBeHeldMayBeRefused) {
  const auto locks = make_workload("lock", {});
  const auto ask = [&locks](const char* key, EventType outcome) {
    Operation drawn;
    drawn.key = key;
    locks->completed(0, locks->bind(0, drawn), outcome, {});
    return locks->may_be_refused(key);
  };
  EXPECT_FALSE(ask("a", EventType::kFail));
  EXPECT_TRUE(ask("a", EventType::kOk));
  EXPECT_FALSE(ask("a", EventType::kOk)) << "given back";
  EXPECT_TRUE(ask("b", EventType::kInfo));
  std::vector<std::string> asked = locks->written_keys();
  EXPECT_EQ(std::erase_if(
                asked, [&](const std::string& key) { return key.starts_with("lock:") && !locks->may_be_refused(key); }),
            8u)
      << "some are sure to be free, whatever became of the others";
  EXPECT_EQ(asked, (std::vector<std::string>{"a", "b"}));
  EXPECT_NE(locks->final_read("a").value, locks->final_read("a").value) << "each request has a holder of its own";
}

TEST(Lock, NobodyTakesWhatHeHoldsOrGivesBackWhatHeDoesNot) {
  const Driven run = drive({.workload = "lock", .fail_percent = 40, .info_percent = 5});
  std::set<std::pair<int64_t, std::string>> held;
  size_t taken = 0, given_back = 0;
  for (const Step& step : run.steps) {
    const Operation& operation = step.operation;
    const std::pair<int64_t, std::string> lock(step.process, operation.key);
    ASSERT_EQ(operation.f, held.count(lock) > 0 ? "release" : "acquire") << to_text(operation);
    EXPECT_EQ(operation.value.string(), "s" + std::to_string(step.process));
    if (step.outcome != EventType::kOk) continue;
    if (operation.f == "acquire") {
      held.insert(lock);
      ++taken;
    } else {
      held.erase(lock);
      ++given_back;
    }
  }
  EXPECT_GT(taken, 2'000u);
  EXPECT_GT(given_back, 1'000u);
}

// If a schedule releases a lock that the process does not hold, the workload acquires the lock instead. Such schedules
// arise when shrinking removes the line with the acquire.
TEST(Lock, ALineThatGivesBackWhatNobodyHoldsAsksForIt) {
  const auto locks = make_workload("lock", {});
  const Operation asked = locks->bind(3, *parse_operation({"lock.release", "lock:1"}));
  EXPECT_EQ(asked.f, "acquire");
  locks->completed(3, asked, EventType::kOk, asked.value);
  EXPECT_EQ(locks->bind(3, *parse_operation({"lock.acquire", "lock:1"})).f, "release");
  EXPECT_EQ(locks->bind(4, *parse_operation({"lock.acquire", "lock:1"})).f, "acquire");
}

TEST(Queue, IsEmptiedUntilItIsEmptyOrHasGivenMoreThanItCouldHold) {
  const auto queues = make_workload("queue", {});
  for (int i = 0; i < 3; ++i) queues->bind(i, *parse_operation({"queue.enqueue", "queue:1"}));
  EXPECT_EQ(queues->written_keys(), std::vector<std::string>{"queue:1"});
  EXPECT_EQ(queues->final_read("queue:1").f, "dequeue");
  EXPECT_FALSE(queues->has_more("queue:1", {}));
  int given = 1;
  while (queues->has_more("queue:1", "e1")) ++given;
  EXPECT_EQ(given, 4) << "of 3";
}

}  // namespace
}  // namespace workloads
