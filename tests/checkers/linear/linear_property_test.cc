// Compares the linearizability checker with brute force on random histories of every data type. The verdicts must
// agree, and the operations cited for each violation must suffice to prove it.
#include <gtest/gtest.h>

#include <numeric>
#include <set>

#include "checkers/linear/could_have_held.h"
#include "checkers/linear/first_value.h"
#include "checkers/linear/search_finding.h"
#include "checkers/linear/zones.h"
#include "tests/checkers/cases.h"
#include "tests/checkers/linear/brute_force.h"
#include "tests/checkers/linear/random_history.h"

namespace checkers::linear {
namespace {

using Data = Shape::Data;
using Verdict = Answer::Verdict;

// True if brute force confirms that the operations cited by the violation are not linearizable. Brute force also gets
// all writes of the history, unless the violation says that the cited operations have no linearization of their own.
bool convicts(const History& history, const Violation& violation) {
  const bool alone = violation.anomaly == Anomaly::kNoOrder && violation.operations.size() > 1;
  History part = history;
  part.operations.clear();
  for (size_t i = 0; i < history.operations.size(); ++i) {
    const bool cast =
        std::find(violation.operations.begin(), violation.operations.end(), i) != violation.operations.end();
    if (cast || (!alone && history.operations[i].kind != Kind::kRead)) part.operations.push_back(history.operations[i]);
  }
  return !has_an_order(part);
}

constexpr size_t kCases = 12'000;

void agrees_with_brute_force(const Shape& shape, uint64_t first_seed) {
  const uint64_t cases = number_of_cases(kCases);
  uint64_t good = 0, bad = 0;
  for (uint64_t seed = first_seed; seed < first_seed + cases; ++seed) {
    const History history = random_history(shape, seed);
    const bool expected = has_an_order(history);
    ++(expected ? good : bad);
    const Answer answer = check(history);
    ASSERT_EQ(answer.verdict, expected ? Verdict::kLinearizable : Verdict::kViolated)
        << "seed " << seed << ": " << describe(history)
        << (answer.violations.empty() ? "" : answer.violations[0].because.str());
    ASSERT_EQ(answer.violations.empty(), expected);
    for (const Violation& violation : answer.violations) {
      ASSERT_FALSE(violation.operations.empty());
      ASSERT_LE(violation.operations.size(), 6u);
      ASSERT_TRUE(violation.is_excerpt || convicts(history, violation))
          << "seed " << seed << ": " << describe(history) << violation.because.str();
    }
  }
  EXPECT_GT(good, cases / 20);
  EXPECT_GT(bad, cases / 20);
}

TEST(Linearizability, OfARegisterWithUniqueValuesIsDecidedRightly) {
  agrees_with_brute_force({.data = Data::kRegister, .unique = true, .crashed_in = 6}, 1'000'000);
}
TEST(Linearizability, OfARegisterWithEqualMomentsIsDecidedRightly) {
  agrees_with_brute_force({.data = Data::kRegister, .unique = true, .crashed_in = 6, .coarse = true}, 2'000'000);
}
TEST(Linearizability, OfUniqueCompareAndSetsIsDecidedRightly) {
  agrees_with_brute_force({.data = Data::kCas, .unique = true, .crashed_in = 5}, 3'000'000);
}
TEST(Linearizability, OfARegisterWithFewValuesIsDecidedRightly) {
  agrees_with_brute_force({.data = Data::kRegister, .crashed_in = 6, .coarse = true}, 4'000'000);
}
TEST(Linearizability, OfCompareAndSetsOnFewValuesIsDecidedRightly) {
  agrees_with_brute_force({.data = Data::kCas, .operations = 10, .crashed_in = 5}, 5'000'000);
}
TEST(Linearizability, OfALockIsDecidedRightly) {
  agrees_with_brute_force({.data = Data::kLock, .operations = 10, .crashed_in = 5}, 6'000'000);
}
TEST(Linearizability, SLOW_OfTextsThatComeApartInOneWayIsDecidedRightly) {
  agrees_with_brute_force({.data = Data::kLog, .unique = true, .crashed_in = 6}, 7'000'000);
}
TEST(Linearizability, SLOW_OfAmbiguousTextsIsDecidedRightly) {
  agrees_with_brute_force({.data = Data::kLog, .crashed_in = 6}, 8'000'000);
}
TEST(Linearizability, OfTransactionsIsDecidedRightly) {
  agrees_with_brute_force({.data = Data::kTransactions, .keys = 3, .operations = 8, .crashed_in = 6}, 9'000'000);
}
TEST(Linearizability, OfSeveralKeysIsDecidedRightly) {
  agrees_with_brute_force({.data = Data::kCas, .keys = 2, .clients = 5, .operations = 11, .crashed_in = 6}, 10'000'000);
}

// The history as it was known when `reader` returned.
History known_at(History history, size_t reader) {
  const int64_t moment = history.operations[reader].returned;
  for (Operation& each : history.operations) {
    each.failed = each.failed || each.called > moment;
    if (each.returned > moment) each.returned = kOpen;
  }
  return history;
}

// Returns where `history` holds the wrong value. Later reads of the same transaction become untold.
Value* place_of(const WrongAnswer& wrong, History& history) {
  Operation& reader = history.operations[wrong.operation];
  if (reader.kind != Kind::kTransaction) return reader.kind == Kind::kCas ? &reader.expected : &reader.value;
  for (Value i = reader.expected; i-- > 0;) {
    Step& step = history.steps[static_cast<size_t>(reader.value + i)];
    if (step.write) continue;
    step.value = kUntold;
    if (has_an_order(history)) return &step.value;
  }
  return nullptr;
}

// Tries every value that the history or the checker knows in place of the wrong one. Returns false if none fits,
// because an earlier answer is wrong too.
bool compare_possible_values(History history, const WrongAnswer& wrong) {
  EXPECT_FALSE(has_an_order(history));
  Value* const place = place_of(wrong, history);
  if (place == nullptr) return false;
  std::set<Value> values = {history.initial};
  for (const Operation& each : history.operations) values.insert(each.value);
  for (const Step& each : history.steps) values.insert(each.value);
  values.erase(kUntold);
  for (const std::string& text : wrong.texts) {
    values.insert(std::ssize(history.texts));
    history.texts.push_back(text);
  }
  const auto word = [](const std::vector<std::string>& texts, Value value) {
    return texts.empty() ? std::to_string(value) : texts.at(static_cast<size_t>(value));
  };
  std::set<std::string> fitting, named;
  for (const Value value : values) {
    *place = value;
    if (has_an_order(history)) fitting.insert(word(history.texts, value));
  }
  if (fitting.empty()) return false;
  for (const Value value : wrong.possible) named.insert(word(wrong.texts, value));
  EXPECT_EQ(named, fitting);
  return true;
}

TEST(Linearizability, SLOW_WhatAKeyCouldHaveHeldAgreesWithBruteForce) {
  const uint64_t cases = number_of_cases(kCases / 6);
  for (const Data data : {Data::kRegister, Data::kCas, Data::kLock, Data::kLog, Data::kTransactions}) {
    uint64_t violations = 0, compared = 0;
    for (uint64_t seed = 0; seed < cases; ++seed) {
      const bool tied = data == Data::kTransactions, unique = seed % 2 == 0 && data != Data::kLock && !tied;
      const History history = random_history(
          {.data = data, .unique = unique, .keys = tied ? 2u : 1u, .crashed_in = 6, .coarse = seed % 5 == 0}, seed);
      for (const Violation& violation : check(history).violations) {
        ++violations;
        const auto wrong = could_have_held(history, violation, {});
        compared += wrong && compare_possible_values(known_at(history, wrong->operation), *wrong);
        ASSERT_FALSE(HasFailure()) << "seed " << seed << ": " << describe(history);
      }
    }
    EXPECT_GT(compared, violations * 3 / 4) << static_cast<int>(data);
  }
}

// Compares the general search with the fast algorithm for histories in which no value is written twice
// (checkers/linear/zones.h). This tests the search on histories that are too long for brute force.
TEST(Linearizability, SearchAgreesWithZones) {
  const uint64_t cases = number_of_cases(kCases);
  uint64_t compared = 0;
  for (uint64_t seed = 0; seed < cases; ++seed) {
    const Data data = seed % 2 == 0 ? Data::kCas : Data::kRegister;
    const History history = random_history(
        {.data = data, .unique = true, .clients = 6, .operations = 24, .crashed_in = 8}, 11'000'000 + seed);
    std::vector<uint32_t> positions(history.operations.size());
    std::iota(positions.begin(), positions.end(), 0u);
    std::sort(positions.begin(), positions.end(),
              [&](uint32_t a, uint32_t b) { return history.operations[a].called < history.operations[b].called; });
    const ZoneAnswer zones = judge_by_zones(history.operations, positions, history.initial);
    if (!zones.applies) continue;
    ++compared;
    const CheckOptions how;
    Budget budget(how);
    RegisterModel model(history.operations, positions, history.initial);
    const SearchAnswer answer = search(model, budget);
    ASSERT_EQ(answer.verdict == SearchAnswer::Verdict::kOrder, !zones.finding.has_value())
        << "seed " << seed << ": " << describe(history) << (zones.finding ? zones.finding->because.str() : "");
  }
  EXPECT_GT(compared, cases / 2);
}

// If a history is linearizable for some initial value, first_value() must find such a value.
TEST(FirstValue, IsFoundWheneverOneExplainsTheRegister) {
  const uint64_t cases = number_of_cases(kCases);
  uint64_t explained = 0;
  for (uint64_t seed = 0; seed < cases; ++seed) {
    History history =
        random_history({.data = seed % 2 == 0 ? Data::kCas : Data::kRegister, .crashed_in = 6}, 12'000'000 + seed);
    const Value first = history.initial;
    history.initial = -1;  // a wrong initial value
    const Answer answer = check(history);
    if (answer.violations.empty()) continue;
    const std::optional<Value> found = first_value(history, answer.violations[0], {});
    history.initial = first;
    if (!check(history).violations.empty()) continue;
    ++explained;
    ASSERT_TRUE(found.has_value()) << "seed " << seed << ": " << describe(history);
  }
  EXPECT_GT(explained, cases / 20);
}

}  // namespace
}  // namespace checkers::linear
