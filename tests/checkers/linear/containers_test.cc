// Queues and stacks, against a search of all orders.
#include "checkers/linear/containers.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <string>
#include <unordered_set>

#include "checkers/explain.h"
#include "checkers/verdict.h"
#include "tests/checkers/cases.h"
#include "tests/checkers/linear/rows.h"

namespace checkers::linear {
namespace {

using Elements = std::string;  // small numbers, the oldest first

// Returns false if the answer is wrong.
bool apply(const Row& row, Container container, Elements& elements) {
  if (row.f == "push") {
    elements.push_back(static_cast<char>(row.input.integer()));
    return true;
  }
  if (elements.empty()) return row.output.is_null();
  const int64_t next = container == Container::kQueue ? elements.front() : elements.back();
  if (row.f == "pop") elements.erase(container == Container::kQueue ? 0 : elements.size() - 1, 1);
  return row.end == kOpen || row.output == checkers::Value(next);
}

struct AllOrders {
  bool exists(const Elements& elements, uint32_t done = 0) {
    if (!tried.insert(elements + static_cast<char>(done) + static_cast<char>(done >> 8)).second) return false;
    int64_t first_end = kOpen;
    for (size_t i = 0; i < rows.size(); ++i)
      first_end = std::min(first_end, (done >> i & 1) != 0 ? kOpen : rows[i].end);
    for (size_t i = 0; i < rows.size() && first_end != kOpen; ++i) {
      if ((done >> i & 1) != 0 || rows[i].start > first_end) continue;
      Elements next = elements;
      if (apply(rows[i], container, next) && exists(next, done | 1U << i)) return true;
    }
    return first_end == kOpen;
  }

  const std::vector<Row>& rows;
  Container container;
  std::unordered_set<std::string> tried = {};
};

// A correct run with many equal times. Then a few operations are moved, or lose their answers.
std::vector<Row> random_rows(Random& random, Container container, Elements elements, bool distinct) {
  const uint32_t size = 2 + random.below(10), width = 1 + random.below(4), losses = 2 + random.below(12);
  std::vector<Row> rows;
  for (int64_t i = 0; i < size; ++i) {
    Row row{.f = random.below(size) >= i / 2 + size / 4 ? "push" : !distinct && random.one_in(5) ? "peek" : "pop"};
    if (row.f == "push") {
      row.input = distinct ? 10 + i : int64_t{1 + random.below(4)};
    } else if (!elements.empty()) {
      row.output = container == Container::kQueue ? elements.front() : elements.back();
    }
    const int64_t moment = random.one_in(4) ? random.below(size) : i;
    row.start = moment - random.below(width);
    row.end = row.f != "peek" && random.one_in(losses) ? kOpen : moment + random.below(width / 2 + 1);
    if (row.end != kOpen || !random.one_in(4)) apply(row, container, elements);
    if (row.end == kOpen) row.output = {};
    rows.push_back(row);
  }
  if (random.one_in(20)) rows.push_back(rows[random.below(size)]);
  return rows;
}

void compare_checker(Container container, bool distinct) {
  size_t invalid = 0;
  const size_t cases = number_of_cases(1000);
  for (uint64_t seed = 0; seed < cases; ++seed) {
    Random random(seed);
    const Elements first = random.one_in(5) ? Elements{1, 2} : Elements{};
    const std::vector<Row> rows = random_rows(random, container, first, distinct);
    const CheckOptions how{.only = {"linearizable"},
                           .model = container == Container::kQueue ? "queue" : "stack",
                           .initial = first.empty() ? List() : List{1, 2}};
    const Result result = judge(history_of(rows), how).results.at(0);
    const bool holds = AllOrders{rows, container}.exists(first);
    ASSERT_EQ(result.verdict != Verdict::kInvalid, holds) << seed << ": " << result.summary;
    ASSERT_TRUE(result.verdict != Verdict::kUnknown || result.examined.count == 0) << seed << ": " << result.summary;
    invalid += !holds;
  }
  EXPECT_GT(std::min(invalid, cases - invalid), cases / 8);
}

TEST(Containers, QueueOfDistinctValuesIsDecidedRightly) { compare_checker(Container::kQueue, true); }
TEST(Containers, StackOfDistinctValuesIsDecidedRightly) { compare_checker(Container::kStack, true); }
TEST(Containers, QueueWithRepeatsAndPeeksIsDecidedRightly) { compare_checker(Container::kQueue, false); }
TEST(Containers, StackWithRepeatsAndPeeksIsDecidedRightly) { compare_checker(Container::kStack, false); }

// Any times at all, with ties, and many elements that only unanswered removals can have taken.
ContainerHistory random_stays(Random& random, std::vector<Row>& rows) {
  const uint32_t length = 4 + random.below(20), width = 1 + random.below(8);
  const auto add = [&](Row row, int64_t from) {
    row.start = from + random.below(length);
    row.end = row.start + random.below(width);
    rows.push_back(row);
    return Period{row.start, row.end, static_cast<uint32_t>(rows.size() - 1)};
  };
  ContainerHistory history;
  for (uint32_t value = 1 + random.below(5); value > 0; --value) {
    const Period in = add({.f = "push", .input = int64_t{value}}, 0);
    history.stays.push_back(
        {in, random.one_in(2) ? Period() : add({.f = "pop", .output = int64_t{value}}, in.called), value});
  }
  if (random.one_in(3)) history.empties.push_back(add({.f = "pop"}, 0));
  for (uint32_t left = random.below(4); left > 0; --left) {
    history.unanswered.push_back(add({.f = "pop"}, 0).called);
    rows.back().end = kOpen;
  }
  std::ranges::sort(history.unanswered);
  return history;
}

TEST(Containers, AnyTimingIsDecidedRightly) {
  const CheckOptions how;
  Budget budget(how);
  size_t invalid = 0;
  const size_t cases = number_of_cases(2000);
  for (uint64_t seed = 0; seed < cases; ++seed) {
    Random random(seed);
    const Container container = seed % 3 == 0 ? Container::kQueue : Container::kStack;
    std::vector<Row> rows;
    const ContainerAnswer answer = check_distinct(container, random_stays(random, rows), budget);
    ASSERT_EQ(!answer.conflict, (AllOrders{rows, container}.exists({}))) << seed;
    invalid += answer.conflict.has_value();
  }
  EXPECT_GT(std::min(invalid, cases - invalid), cases / 8);
}

// The operations follow one another.
Judgement judged(std::vector<Row> rows, const CheckOptions& how = {}) {
  int64_t now = 0;
  for (Row& row : rows) {
    row.start = ++now;
    row.end = ++now;
  }
  return judge(history_of(rows), how);
}

std::string proof(const Judgement& judgement) { return judgement.results.at(0).witnesses.at(0).explanation; }

TEST(Containers, ViolationsAreExplained) {
  const auto says = [](const Judgement& judgement, std::string_view words) {
    EXPECT_EQ(judgement.verdict, Verdict::kInvalid);
    EXPECT_NE(proof(judgement).find(words), std::string::npos) << proof(judgement);
  };
  says(judged({{"push", 1}, {"push", 2}, {"pop", {}, 2}, {"pop", {}, 1}}, {.model = "queue"}),
       "1 was ahead of 2 in the queue, because A ended before B began. So 1 had to come out first. Yet C ended before "
       "D");
  says(judged({{"push", 7}, {"push", 1}, {"push", 2}, {"pop", {}, 1}, {"pop", {}, 2}}, {.model = "stack"}),
       "Yet 2 was there throughout C, the pop of 1; and 1 was there throughout B, the push of 2.");
  says(judged({{"push", 1}, {"pop"}, {"pop", {}, 1}}),
       "1 was in the stack from the end of A to the start of C. So the stack held something at every moment of B");
  says(judged({{"push", 1}, {"pop", {}, 1}, {"pop", {}, 1}}), "1 was put in once, yet it came out twice.");
  says(judged({{"push", 1}, {"pop", {}, 1}, {"pop", {}, 2}}), "Nobody put 2 in.");
}

TEST(Containers, NoViolationRestsOnAGuess) {
  const std::vector<Row> in_order = {{"push", 1}, {"push", 2}, {"pop", {}, 1}, {"pop", {}, 2}};
  EXPECT_EQ(judged(in_order).verdict, Verdict::kUnknown);
  EXPECT_EQ(judged(in_order, {.model = "queue"}).verdict, Verdict::kValid);
  EXPECT_EQ(judged(in_order, {.model = "stack"}).verdict, Verdict::kInvalid);
  for (const checkers::Value& word : List{-1, "EMPTY", false}) {
    EXPECT_EQ(judged({{"pop", {}, word}, {"push", 1}, {"pop", {}, 1}}).verdict, Verdict::kUnknown);
    EXPECT_EQ(judged({{"push", 1}, {"pop", {}, word}, {"pop", {}, 1}}).verdict, Verdict::kInvalid);
  }
  EXPECT_EQ(judged({{"push", 1, false}, {"pop"}}).verdict, Verdict::kUnknown) << "the push may have been refused";
}

TEST(Containers, ADrainLeavesNothing) {
  const auto verdict = [](const List& drained) {
    return judged({{"enqueue", 1}, {"enqueue", 2}, {"drain", {}, drained}}, {.model = "queue"}).verdict;
  };
  EXPECT_EQ(verdict({1, 2}), Verdict::kValid);
  EXPECT_EQ(verdict(List(1, 1)), Verdict::kInvalid);
}

TEST(UnusedAnswers, StandBesideTheVerdict) {
  const auto left_out = [](const std::vector<Row>& rows) {
    const Judgement judgement = judged(rows);
    EXPECT_EQ(judgement.verdict, Verdict::kValid);
    return join(not_tested(judgement));
  };
  EXPECT_TRUE(left_out({{"enqueue", 1}, {"dequeue", {}, 1}}).starts_with("the order of elements in the queue"));
  EXPECT_EQ(left_out({{"add", 1, 1}, {"read", {}, 1}}), "");
}

}  // namespace
}  // namespace checkers::linear
