// Generates small random test cases for comparing a checker with brute force. It makes tens of thousands per second,
// far more than RapidCheck can. The smallest cases come first, so that the first failure is easy to read.
#pragma once

#include <gtest/gtest.h>

#include <algorithm>
#include <cstdlib>
#include <iostream>
#include <optional>
#include <string>

#include "tests/checkers/random.h"
#include "tests/checkers/scenario.h"

namespace checkers {

// The environment variable ORACLE_CASES, which long tests set.
inline std::optional<size_t> asked_cases() {
  const char* asked = std::getenv("ORACLE_CASES");
  if (asked == nullptr) return std::nullopt;
  return std::strtoull(asked, nullptr, 10);
}

// Returns the number of cases for the current test: `count`, unless more are asked for.
// Sanitizer builds reduce the number with ORACLE_PERCENT. Also prints the number.
inline size_t number_of_cases(size_t count) {
  count = std::max(count, asked_cases().value_or(0));
  if (const char* percent = std::getenv("ORACLE_PERCENT")) count = count * std::strtoull(percent, nullptr, 10) / 100;
  count = std::max<size_t>(1, count);
  const testing::TestInfo& test = *testing::UnitTest::GetInstance()->current_test_info();
  std::cout << "oracle " << test.test_suite_name() << "." << test.name() << ": " << count << " cases\n";
  return count;
}

// Calls check(choices) for `count` random cases, and stops at the first failure. The cases grow in size, up to
// `largest` random numbers each.
template <typename Check>
void for_each_case(size_t count, size_t largest, Check check) {
  count = number_of_cases(count);
  Random random(1);
  for (size_t i = 0; i < count; ++i) {
    std::vector<uint32_t> draws(1 + i * largest / count);
    for (uint32_t& draw : draws) draw = static_cast<uint32_t>(random.next() >> 32);
    Choices choices(std::move(draws));
    SCOPED_TRACE("case " + std::to_string(i));
    check(choices);
    if (testing::Test::HasFailure()) return;
  }
}

}  // namespace checkers
