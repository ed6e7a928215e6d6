// How much a search asks of a model, and what it says while it works and when it gives up.
#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <memory>
#include <set>

#include "checkers/step_model.h"
#include "checkers/verdict.h"
#include "tests/checkers/cases.h"
#include "tests/checkers/linear/rows.h"

namespace checkers::linear {
namespace {

// A register, a queue and a stack, which declare nothing about their operations.
struct PlainModel : StepModel {
  static List step(const checkers::Value& state, const checkers::Value& op) {
    const std::string& f = op["f"].string();
    if (f == "write") return List(1, op["input"]);
    if (f == "read") return List(op["unknown"].boolean() || op["output"] == state, state);
    List next = state.list();
    if (f == "put") {
      next.push_back(op["input"]);
    } else if (!next.empty()) {
      const checkers::Value* taken = f == "dequeue" ? next.begin() : next.end() - 1;
      if (*taken != op["output"]) return {};
      next.erase(taken);
    } else if (!op["output"].is_null()) {
      return {};
    }
    return List(1, next);
  }

  std::optional<List> call(std::string_view function, const List& arguments) override {
    if (function == "init") return List(arguments.size());
    if (function != "step") return std::nullopt;
    ++batches;
    steps += arguments.size();
    List results;
    for (const checkers::Value& each : arguments) results.push_back(step(each.list()[0], each.list()[1]));
    return results;
  }

  size_t batches = 0, steps = 0;
};

Verdict verdict_by(const std::shared_ptr<PlainModel>& model, const std::vector<Row>& rows) {
  return judge(history_of(rows), {.model = "program", .memory_budget_bytes = 64 << 20, .step_model = model}).verdict;
}

// Gives each operation its answer, and a random period around its place in the list.
std::vector<Row> performed(std::vector<Row> rows, Random& random, uint32_t width) {
  checkers::Value state;
  int64_t now = 0;
  for (Row& row : rows) {
    const List& held = state.list();
    if (row.f == "read") row.output = state;
    if (row.f == "dequeue" || row.f == "pop")
      row.output = held.empty() ? checkers::Value() : row.f == "pop" ? held.back() : held[0];
    state = List(PlainModel::step(state, Map{{"f", row.f}, {"input", row.input}, {"output", row.output}})).at(0);
    row.start = ++now - random.below(width);
    row.end = now + random.below(width);
  }
  return rows;
}

TEST(ModelPrograms, GetTheOrderOfTheCallsFirst) {
  std::vector<Row> rows;
  for (int64_t i = 0; i < 50; ++i) {
    rows.push_back({"put", i, {}, 10 * i, 10 * i + 15});
    rows.push_back({"dequeue", {}, i, 1000 + 10 * i, 1005 + 10 * i});
  }
  const auto model = std::make_shared<PlainModel>();
  EXPECT_EQ(verdict_by(model, rows), Verdict::kValid);
  EXPECT_LT(model->steps, 6 * rows.size());
}

TEST(ModelPrograms, DecideLongQueuesAndStacksThatServedInAnotherOrder) {
  for (const char* removal : {"dequeue", "pop"}) {
    Random random(1);
    std::vector<Row> rows;
    for (int64_t i = 0; i < 200; ++i) rows.push_back(i < 100 ? Row{"put", i} : Row{removal});
    EXPECT_EQ(verdict_by(std::make_shared<PlainModel>(), performed(rows, random, 3)), Verdict::kValid) << removal;
  }
}

std::vector<Row> distinct_writes(Random& random, int64_t size, uint32_t width) {
  std::vector<Row> rows;
  for (int64_t i = 0; i < size; ++i) rows.push_back(random.one_in(2) ? Row{"write", i} : Row{"read"});
  return performed(rows, random, width);
}

TEST(ModelPrograms, GetDistinctWritesInFewBatches) {
  Random random(1);
  const auto model = std::make_shared<PlainModel>();
  EXPECT_EQ(verdict_by(model, distinct_writes(random, 10'000, 20)), Verdict::kValid);
  EXPECT_LT(model->batches, 20U);
}

TEST(ModelPrograms, RegisterOfDistinctValuesAgreesWithTheBuiltInOne) {
  size_t invalid = 0;
  const size_t cases = number_of_cases(100);
  for (uint64_t seed = 0; seed < cases; ++seed) {
    Random random(seed);
    std::vector<Row> rows = distinct_writes(random, 70, 3);
    for (size_t i = 0; i < rows.size(); ++i) {
      if (random.one_in(60)) rows[i].end = kOpen;
      if (rows[i].f == "read" && random.one_in(25))
        rows[i].output = rows[i - std::min<size_t>(i, random.below(6))].input;
    }
    const Verdict expected = judge(history_of(rows), {.model = "register"}).verdict;
    ASSERT_EQ(verdict_by(std::make_shared<PlainModel>(), rows), expected) << seed;
    invalid += expected == Verdict::kInvalid;
  }
  EXPECT_GT(std::min(invalid, cases - invalid), cases / 8);
}

// 20 easy operations, and then some that have no order, which only trying all shows.
std::vector<Row> hard_rows(bool of_stack) {
  std::vector<Row> rows;
  for (int64_t i = 0; i < 20; ++i) rows.push_back({of_stack ? "push" : "write", 0, {}, 2 * i, 2 * i + 1});
  for (int64_t i = 2; i < 64; ++i) {
    if (i / 8 != i % 8)
      rows.push_back({of_stack ? "push" : "cas", of_stack ? checkers::Value(i) : List{i / 8, i % 8}, {}, 50, 51});
  }
  if (of_stack) rows.push_back({"pop", {}, 0, 60, 61});
  return rows;
}

TEST(Budgets, ThatRanOutAreNamedWithTheirFlags) {
  for (const bool of_stack : {false, true}) {
    const checkers::History history = history_of(hard_rows(of_stack));
    const Result small = judge(history, {.memory_budget_bytes = 1 << 20}).results.at(0);
    EXPECT_EQ(small.verdict, Verdict::kUnknown);
    EXPECT_NE(small.summary.find("the memory budget of 1 MB ran out after"), std::string::npos) << small.summary;
    EXPECT_NE(small.summary.find(of_stack ? " of 76 operations)" : " of 75 operations)"), std::string::npos)
        << small.summary;
    EXPECT_TRUE(small.advice.starts_with("raise the memory budget, for example with --memory-budget 4MB, or"))
        << small.advice;

    std::set<std::string> shown;
    size_t furthest = 0;
    std::chrono::milliseconds now{0};
    CheckOptions how{.time_budget = std::chrono::seconds(1),
                     .clock = [&now] { return now += std::chrono::milliseconds(5); }};
    how.progress = [&](std::string_view what, size_t done, size_t of) {
      if (!what.ends_with("states tried)") || done == of) return;
      shown.emplace(what);
      furthest = std::max(furthest, done);
    };
    const Result brief = judge(history, how).results.at(0);
    EXPECT_NE(brief.summary.find("the time budget of 1 s ran out after"), std::string::npos) << brief.summary;
    EXPECT_TRUE(brief.advice.starts_with("raise the time budget, for example with --time-budget 4s, or"))
        << brief.advice;
    EXPECT_GT(shown.size(), 5U);
    EXPECT_GE(furthest, 20U);
  }
}

}  // namespace
}  // namespace checkers::linear
