// Tests the sums with which a story compares the read of a counter.
#include "harness/report/story/origin.h"

#include <gtest/gtest.h>

#include <sstream>

#include "checkers/history_file.h"

namespace harness {
namespace {

// What the last read of a counter should have returned, or "" if it is right.
std::string sum_for_the_last_read(const std::string& text, const SumRules& rules = {}) {
  std::istringstream in(text);
  const auto history = checkers::read_history(in);
  EXPECT_TRUE(history.has_value());
  const checkers::Operations operations(*history);
  const checkers::KeyOperations& all = operations.by_key().front();
  return origin_of(*all.operations.back(), all, rules).value().sum;
}

TEST(Origin, CountsEachAttemptOfAnIncrementWithoutAnId) {
  const std::string history = R"({"type":"test","version":1,"workload":"counter"}
{"type":"invoke","process":0,"f":"add","key":"k","value":3}
{"type":"ok","process":0,"f":"add","key":"k","value":3,"attempts":[{"outcome":"info"},{"outcome":"ok"}]}
{"type":"invoke","process":0,"f":"read","key":"k"}
{"type":"ok","process":0,"f":"read","key":"k","value":7}
)";
  EXPECT_EQ(sum_for_the_last_read(history, {.identified = true}), "3");
  EXPECT_EQ(sum_for_the_last_read(history, {.identified = false}), "between 3 and 6");
}

// A counter's value is a sum, so a read may show a number that no single operation wrote.
TEST(Origin, OfACounterIsTheSumOfItsIncrements) {
  const std::string increments = R"(
{:process 0, :type :invoke, :f :add, :value 30}
{:process 0, :type :ok, :f :add, :value 30}
{:process 1, :type :invoke, :f :read, :value nil}
{:process 1, :type :ok, :f :read, :value 30}
{:process 2, :type :invoke, :f :add, :value 4}
)";
  const auto read = [&increments](int value) {
    return sum_for_the_last_read(increments + "{:process 3, :type :invoke, :f :read, :value nil}\n" +
                                 "{:process 3, :type :ok, :f :read, :value " + std::to_string(value) + "}\n");
  };
  EXPECT_EQ(read(30), "");
  EXPECT_EQ(read(34), "") << "nobody knows whether the second one has counted";
  EXPECT_EQ(read(64), "between 30 and 34");
  EXPECT_EQ(read(0), "between 30 and 34");
}

}  // namespace
}  // namespace harness
