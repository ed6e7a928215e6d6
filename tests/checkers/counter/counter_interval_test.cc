#include "checkers/counter/counter_interval.h"

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include <map>

#include "checkers/input.h"
#include "tests/checkers/cases.h"
#include "tests/checkers/counter/brute_sums.h"
#include "tests/checkers/draws.h"

namespace checkers {
namespace {

Result counter(const History& history) { return check(history, "counter"); }

std::string anomaly(const History& history) {
  const Result result = counter(history);
  return result.witnesses.empty() ? std::string(to_string(result.verdict)) : result.witnesses[0].anomaly;
}

TEST(CounterFromElsewhere, AReadShowsWhatWasAcknowledgedBeforeIt) {
  EXPECT_EQ(anomaly(elsewhere().invoke(0, "add", "k", 3).ok(0).invoke(1, "read", "k").ok(1, 3).history), "valid");
  EXPECT_EQ(anomaly(elsewhere().invoke(0, "add", "k", 3).ok(0).invoke(1, "read", "k").ok(1, 0).history),
            "lost increment");
  EXPECT_EQ(anomaly(elsewhere().invoke(0, "add", "k", 3).ok(0).invoke(1, "read", "k").ok(1, 6).history),
            "increment counted twice");
}

TEST(CounterFromElsewhere, ASumThatALaterReadCorrectsIsStale) {
  // After +2 and another update, two reads follow each other.
  const auto outcome = [](int64_t amount, int64_t first, int64_t second) {
    Scenario s = elsewhere();
    s.invoke(0, "add", "k", 2).ok(0).invoke(0, "add", "k", amount).ok(0);
    return anomaly(s.read(1, "k", first).read(1, "k", second).history);
  };
  EXPECT_EQ(outcome(3, 2, 5), "stale read");
  EXPECT_EQ(outcome(3, 0, 5), "stale read");
  EXPECT_EQ(outcome(-7, 2, -5), "stale read");
  EXPECT_EQ(outcome(3, 2, 2), "lost increment");
  EXPECT_EQ(outcome(3, 5, 2), "lost increment") << "an earlier read corrects nothing";
  EXPECT_EQ(outcome(3, 8, 5), "increment counted twice") << "the counter never had this value";
}

TEST(CounterOfARun, AReadBelowEveryPossibleSumCountsAsTooLow) {
  const Result result =
      counter(Scenario("counter").invoke(0, "add", "k", -3).ok(0).invoke(1, "read", "k").ok(1, -6).history);
  EXPECT_EQ(result.details["values too low"].integer(), 1);
  EXPECT_EQ(result.details["values too high"].integer(), 0);
}

TEST(CounterOfARun, ACopyRepeatsOnlyAKindOfUpdateThatWasSent) {
  const auto of_copy = [](int64_t plus, int64_t minus) {
    Scenario s("counter");
    s.invoke(0, "add", "k", 3, Map{{"session", "s1"}, {"seq", 1}}).ok(0);
    s.dump("n1", "before-reads",
           {{"k", {Value(Map{{"id", "s1"}, {"seq", 1}, {"plus", plus}, {"minus", minus}})}, "", ""}});
    return anomaly(s.history);
  };
  EXPECT_EQ(of_copy(6, 0), "increment counted twice");
  EXPECT_EQ(of_copy(3, 3), "sum too low");
}

TEST(CounterOfARun, AnUpdateIsBlamedOnlyIfItAloneExplainsTheSum) {
  // After +3 and +5, an increment fails, and a read is too high by its amount.
  const auto outcome = [](int64_t amount, bool sent) {
    Scenario s("counter");
    s.invoke(0, "add", "k", 3).ok(0).invoke(0, "add", "k", 5).ok(0);
    s.invoke(0, "add", "k", amount, sent ? Value() : Value(Map{{"sent", false}})).fail(0);
    const Witness witness = counter(s.final_read(1, "k", "n1", 8 + amount).history).witnesses.at(0);
    return witness.anomaly;
  };
  EXPECT_EQ(outcome(7, true), "failed increment counted");
  EXPECT_EQ(outcome(8, true), "sum too high") << "both others may have counted twice";
  EXPECT_EQ(outcome(5, true), "sum too high");
  EXPECT_EQ(outcome(8, false), "increment counted twice");
}

TEST(CounterOfARun, AnUpdateIsNotBlamedForASumThatItCannotGive) {
  const auto cited = [](int64_t value) {
    const Result result = counter(Scenario("counter").invoke(0, "add", "k", 5).ok(0).read(1, "k", value).history);
    return std::ranges::count(result.witnesses.at(0).events, 0) > 0;
  };
  EXPECT_TRUE(cited(10));
  EXPECT_FALSE(cited(9));
}

TEST(CounterFromElsewhere, AnAdditionOfZeroIsNeverBlamed) {
  const History history =
      elsewhere().invoke(0, "add", "k", 0).ok(0).invoke(0, "add", "k", 3).ok(0).invoke(1, "read", "k").ok(1, 0).history;
  EXPECT_EQ(anomaly(history), "lost increment");
  EXPECT_EQ(counter(history).witnesses.at(0).explanation.find("the store applied"), std::string::npos);
}

TEST(CounterFromElsewhere, AnAdditionOfZeroExplainsNoValueOfEitherSign) {
  for (const int64_t value : {3, -3}) {
    EXPECT_EQ(anomaly(elsewhere().invoke(0, "add", "k", 0).ok(0).read(1, "k", value).history), "value from nowhere")
        << value;
  }
}

TEST(CounterFromElsewhere, DecrementsLowerTheLowerBoundOnly) {
  const auto with_open_decrement = [](int64_t value) {
    return elsewhere()
        .invoke(0, "add", "k", 3)
        .ok(0)
        .invoke(2, "add", "k", -2)
        .invoke(1, "read", "k")
        .ok(1, value)
        .history;
  };
  EXPECT_EQ(anomaly(with_open_decrement(1)), "valid");
  EXPECT_EQ(anomaly(with_open_decrement(3)), "valid");
  EXPECT_EQ(anomaly(with_open_decrement(0)), "lost increment");
  EXPECT_EQ(anomaly(with_open_decrement(2)), "impossible sum") << "the decrement counts whole or not";
}

TEST(CounterFromElsewhere, AnIndeterminateIncrementCountsEitherWayForEver) {
  for (const int64_t value : {1, 6}) {
    EXPECT_EQ(anomaly(elsewhere()
                          .invoke(0, "add", "k", 5)
                          .info(0)
                          .invoke(2, "add", "k", 1)
                          .ok(2)
                          .invoke(1, "read", "k")
                          .ok(1, value)
                          .history),
              "valid");
  }
  EXPECT_EQ(anomaly(elsewhere()
                        .invoke(0, "add", "k", 5)
                        .fail(0)
                        .invoke(2, "add", "k", 1)
                        .ok(2)
                        .invoke(1, "read", "k")
                        .ok(1, 6)
                        .history),
            "failed increment counted")
      << "one that failed never counts";
}

// A read of 0 follows a read of 5, so the counter went backwards. Each read alone is legal, because the add of 5 never
// completes. Only a comparison of the two reads shows the violation.
TEST(CounterFromElsewhere, WithoutDecrementsItNeverGoesBack) {
  EXPECT_EQ(
      anomaly(
          elsewhere().invoke(0, "add", "k", 5).invoke(1, "read", "k").ok(1, 5).invoke(2, "read", "k").ok(2, 0).history),
      "counter went back");
  EXPECT_EQ(anomaly(elsewhere()
                        .invoke(0, "add", "k", 3)
                        .invoke(4, "add", "k", 2)
                        .invoke(1, "read", "k")
                        .ok(1, 3)
                        .invoke(3, "add", "k", 2)
                        .ok(3)
                        .invoke(2, "read", "k")
                        .ok(2, 4)
                        .history),
            "counter went back")
      << "2 came wholly between";
}

TEST(CounterFromElsewhere, ReadsOfTheSameTimeMayDiffer) {
  EXPECT_EQ(
      anomaly(
          elsewhere().invoke(0, "add", "k", 5).invoke(1, "read", "k").invoke(2, "read", "k").ok(1, 5).ok(2, 0).history),
      "valid");
}

// A random history of a linearizable counter. Each operation takes effect between its invocation and its completion. An
// operation of unknown outcome may or may not take effect.
History of_one_object(Choices& choices, bool decrements) {
  Scenario s("");
  struct Open {
    bool read = false, done = false;
    int64_t delta = 0, seen = 0;
  };
  std::map<int64_t, Open> open;
  int64_t value = 0;
  while (choices.more()) {
    const int64_t process = choices.below(4);
    const auto running = open.find(process);
    if (running == open.end()) {
      Open& operation = open[process];
      operation.read = choices.below(2) == 0;
      operation.delta = 1 + choices.below(9);
      if (decrements && choices.below(2) == 0) operation.delta = -operation.delta;
      operation.read ? s.invoke(process, "read", "k") : s.invoke(process, "add", "k", operation.delta);
    } else if (!running->second.done) {
      running->second.done = true;
      if (!running->second.read) value += running->second.delta;
      running->second.seen = value;
      if (running->second.read || !choices.one_in(8)) continue;
      s.info(process);  // the add took effect, but its outcome is unknown
      open.erase(running);
    } else {
      running->second.read ? s.ok(process, running->second.seen) : s.ok(process);
      open.erase(running);
    }
  }
  return s.history;
}

RC_GTEST_PROP(CounterFromElsewhere, OneObjectIsNeverRejected, (bool decrements)) {
  Choices choices(*draws());
  const History history = of_one_object(choices, decrements);
  const Result result = counter(history);
  if (!result.witnesses.empty()) RC_LOG() << result.witnesses[0].explanation;
  RC_ASSERT(result.verdict != Verdict::kInvalid);
}

RC_GTEST_PROP(CounterFromElsewhere, AReadBeyondAllIncrementsIsRejected, (bool decrements)) {
  Choices choices(*draws());
  History history = of_one_object(choices, decrements);
  Event* last = nullptr;
  int64_t sum = 0;
  for (Event& event : history.events) {
    if (event.f == "read" && event.type == EventType::kOk) last = &event;
    if (event.f == "add" && event.type == EventType::kInvoke) sum += std::max<int64_t>(event.value.integer(), 0);
  }
  if (last == nullptr) return;
  last->value = Value(sum + 1);
  RC_ASSERT(counter(history).verdict == Verdict::kInvalid);
}

// A random history of a nearly correct counter. Reads include all acknowledged adds and some unacknowledged ones, and
// are sometimes off by one.
History nearly_right(Choices& choices, bool decrements) {
  Scenario s("");
  std::vector<int64_t> processes = {0, 1, 2, 3};
  std::vector<int64_t> unsure;  // the deltas of the adds that may or may not count
  int64_t fresh = 4, sum = 0;
  while (choices.more()) {
    int64_t& process = processes[choices.below(4)];
    if (!s.is_open(process)) {
      const int64_t delta = (1 + static_cast<int64_t>(choices.below(4))) * (decrements && choices.one_in(3) ? -1 : 1);
      const bool read = choices.one_in(2);
      read ? s.invoke(process, "read", "k") : s.invoke(process, "add", "k", delta);
      if (!read) unsure.push_back(delta);
    } else if (s.open(process).f == "read") {
      int64_t shown = sum + (choices.one_in(8) ? 1 : 0);
      for (const int64_t delta : unsure) shown += choices.one_in(2) ? delta : 0;
      s.ok(process, shown);
    } else if (choices.one_in(3)) {
      const int64_t delta = s.open(process).value.integer();
      if (s.ends_badly(process, choices.below(8), fresh)) continue;
      s.ok(process);
      sum += delta;
      unsure.erase(std::find(unsure.begin(), unsure.end(), delta));
    }
  }
  return std::move(s.history);
}

// True if the read returned less than an earlier read plus the increments that ran entirely between the two reads.
// Always false if a decrement may have taken effect.
bool went_back(const Operation& read, const Operations& operations) {
  for (const Operation& add : operations.all()) {
    const bool counts = add.f() == "add" && !add.failed() && add.invoked < read.returned;
    if (counts && add.argument().integer() < 0) return false;
  }
  for (const Operation& earlier : operations.all()) {
    if (earlier.f() != "read" || !earlier.ok() || earlier.returned > read.invoked) continue;
    int64_t least = earlier.result().integer();
    for (const Operation& add : operations.all()) {
      const bool between = add.f() == "add" && add.invoked > earlier.returned && add.returned < read.invoked;
      if (between && add.ok()) least += add.argument().integer();
    }
    if (read.result().integer() < least) return true;
  }
  return false;
}

TEST(CounterFromElsewhere, SLOW_IsRejectedExactlyIfAReadIsNoSumOrWentBack) {
  size_t sums = 0, back = 0, valid = 0;
  for (const bool decrements : {false, true}) {
    for_each_case(6'000, 40, [&](Choices& choices) {
      const History history = nearly_right(choices, decrements);
      const Operations operations(history);
      bool no_sum = false, backwards = false;
      for (const Operation& read : operations.all()) {
        if (read.f() != "read" || !read.ok()) continue;
        no_sum = no_sum || !brute_sums(read, operations).fresh.contains(read.result().integer());
        backwards = backwards || went_back(read, operations);
      }
      const Result result = counter(history);
      ASSERT_EQ(result.verdict == Verdict::kInvalid, no_sum || backwards)
          << (result.witnesses.empty() ? result.summary : result.witnesses[0].explanation);
      sums += no_sum;
      back += backwards && !no_sum;
      valid += !no_sum && !backwards;
    });
  }
  EXPECT_GT(sums, 500U);
  EXPECT_GT(back, 100U);
  EXPECT_GT(valid, 1'000U);
}

}  // namespace
}  // namespace checkers
