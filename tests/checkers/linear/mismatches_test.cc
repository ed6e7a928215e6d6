// A compare-and-set that found another value is checked as a read of some other value.
#include <gtest/gtest.h>

#include <algorithm>

#include "checkers/operations.h"
#include "tests/checkers/end_of_run/foreign_run.h"

namespace checkers {
namespace {

Scenario lin_kv_run() {
  Scenario s = foreign_run("register");
  s.history.test.guarantees = {.order = Guarantees::Order::kLinearizable};
  return s;
}

void end_as_mismatch(Scenario& s, int64_t process) {
  s.fail(process);
  s.history.events.back().fields.set("mismatch", true);
}

void mismatch_of(Scenario& s, const char* expected) {
  s.invoke(9, "cas", "k", List{expected, "unused"});
  end_as_mismatch(s, 9);
}

TEST(Mismatches, OneIsFalseIfTheKeyHeldTheValueThroughout) {
  Scenario s = lin_kv_run();
  s.invoke(0, "write", "k", "1").ok(0).read(0, "k", List{"1"});
  Scenario refused = s;
  refused.invoke(1, "cas", "k", List{"1", "2"}).fail(1);
  EXPECT_EQ(finding_of(refused, "linearizable"), "valid");
  mismatch_of(s, "0");
  EXPECT_EQ(finding_of(s, "linearizable"), "valid");
  mismatch_of(s, "1");
  EXPECT_EQ(finding_of(s, "linearizable"), "false mismatch");
}

TEST(Mismatches, AnUnansweredWriteExplainsOneUnlessTheOldValueIsReadLater) {
  Scenario s = lin_kv_run();
  s.invoke(0, "write", "k", "1").ok(0).read(0, "k", List{"1"}).invoke(1, "write", "k", "2").info(1);
  mismatch_of(s, "1");
  EXPECT_EQ(finding_of(s, "linearizable"), "valid");
  s.read(0, "k", List{"1"});
  EXPECT_EQ(finding_of(s, "linearizable"), "false mismatch");
}

TEST(Mismatches, TwoMustAgreeOnOneOrderOfTheWrites) {
  Scenario s = lin_kv_run();
  s.read(0, "k", List{}).invoke(0, "write", "k", "1").invoke(1, "write", "k", "2").ok(0).ok(1);
  mismatch_of(s, "1");
  EXPECT_EQ(finding_of(s, "linearizable"), "valid");
  mismatch_of(s, "2");
  EXPECT_EQ(finding_of(s, "linearizable"), "false mismatch");
}

// Tries every order. `left` has the operations that have not taken effect.
bool some_order_fits(const std::vector<const Operation*>& left, const Value& held) {
  if (std::ranges::all_of(left, [](const Operation* each) { return each->returned == kNever; })) return true;
  return std::ranges::any_of(left, [&](const Operation* next) {
    if (std::ranges::any_of(left, [next](const Operation* other) { return other->returned < next->invoked; }))
      return false;
    std::vector<const Operation*> rest = left;
    std::erase(rest, next);
    if (next->is(Op::kWrite)) return some_order_fits(rest, next->argument());
    if (next->is(Op::kRead)) return next->result() == held && some_order_fits(rest, held);
    const List& pair = next->argument().list();
    return (pair[0] == held) != next->failed() && some_order_fits(rest, next->failed() ? held : pair[1]);
  });
}

// Answers are guesses that are often right.
Scenario guessed_history(Choices choices) {
  Scenario s = lin_kv_run();
  std::vector<int64_t> processes = {0, 1, 2};
  const bool repeats_values = choices.one_in(4);
  int64_t last = 0, begun = 0, fresh = 3;
  const auto recent = [&] { return std::to_string(last - static_cast<int64_t>(choices.below(2))); };
  const auto next = [&] { return std::to_string(last = repeats_values ? choices.below(2) : last + 1); };
  s.invoke(0, "write", "k", "0").ok(0);
  for (int step = 0; step < 40; ++step) {
    int64_t& process = processes[choices.below(3)];
    if (s.is_open(process)) {
      const std::string f = s.open(process).f;
      if (f == "cas" && !choices.one_in(4)) {
        end_as_mismatch(s, process);
      } else if (f != "read" && choices.one_in(5)) {
        s.info(std::exchange(process, fresh++));
      } else {
        s.ok(process, f == "read" ? Value(recent()) : Value());
      }
    } else if (++begun <= 7) {
      const uint32_t kind = choices.below(5);
      if (kind == 0) s.invoke(process, "read", "k");
      if (kind == 1 || kind == 2) s.invoke(process, "write", "k", next());
      if (kind > 2) s.invoke(process, "cas", "k", List{recent(), "c" + std::to_string(begun)});
    }
  }
  return s;
}

TEST(Mismatches, AgreeWithTryingAllOrders) {
  uint64_t state = 1;
  int by_mismatch = 0, linearizable = 0;
  for (int round = 0; round < 5000; ++round) {
    std::vector<uint32_t> draws(200);
    for (uint32_t& each : draws) each = static_cast<uint32_t>((state = state * 6364136223846793005u + 1) >> 33);
    const Scenario s = guessed_history(Choices(draws));
    const Operations operations(s.history);
    std::vector<const Operation*> all;
    for (const Operation& each : operations.all()) {
      if (!each.is(Op::kRead) || each.ok()) all.push_back(&each);
    }
    const Result result = check(s.history, "linearizable");
    ASSERT_EQ(result.verdict != Verdict::kInvalid, some_order_fits(all, Value())) << "in round " << round;
    linearizable += result.verdict != Verdict::kInvalid;
    by_mismatch += finding_of(s, "linearizable") == "false mismatch";
  }
  EXPECT_GT(by_mismatch, 100);
  EXPECT_GT(linearizable, 100);
}

}  // namespace
}  // namespace checkers
