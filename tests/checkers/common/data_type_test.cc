#include "checkers/data_type.h"

#include <gtest/gtest.h>

#include "tests/checkers/scenario.h"

namespace checkers {
namespace {

TEST(DataType, IsToldFromTheOperations) {
  EXPECT_EQ(data_type_of(elsewhere().invoke(0, "read", "").ok(0).invoke(0, "write", "", 1).history).name, "register");
  EXPECT_EQ(data_type_of(elsewhere().invoke(0, "cas", "", List{1, 2}).history).name, "cas-register");
  EXPECT_EQ(data_type_of(elsewhere().invoke(0, "acquire", "").ok(0).invoke(0, "release", "").history).name, "mutex");
  EXPECT_EQ(data_type_of(elsewhere().invoke(0, "append", "k", "x").history).name, "kv");
  EXPECT_EQ(data_type_of(elsewhere().invoke(0, "enqueue", "", 1).history).name, "queue");
  EXPECT_EQ(data_type_of(elsewhere().invoke(0, "generate", "").history).name, "unique-ids");
  EXPECT_EQ(
      data_type_of(elsewhere().invoke(0, "txn", "", List{List{"r", "x", Value()}, List{"w", "y", 2}}).history).name,
      "multi-register");
  EXPECT_EQ(data_type_of(elsewhere().invoke(0, "txn", "", List{Value(List{"append", "x", 1})}).history).name,
            "list-append");
}

TEST(DataType, ACounterReadsANumberAndASetAList) {
  EXPECT_EQ(data_type_of(elsewhere().invoke(0, "add", "", 1).ok(0).invoke(0, "read", "").ok(0, 1).history).name,
            "counter");
  EXPECT_EQ(data_type_of(elsewhere().invoke(0, "add", "", 1).ok(0).invoke(0, "read", "").ok(0, List{1}).history).name,
            "set");
  EXPECT_EQ(data_type_of(elsewhere().invoke(0, "add", "", 1).ok(0).history).name, "") << "nothing tells which";
}

TEST(DataType, WhatIsMixedOrUnknownIsNone) {
  EXPECT_EQ(data_type_of(elsewhere().invoke(0, "read", "").history).name, "") << "reads alone tell nothing";
  EXPECT_EQ(data_type_of(elsewhere().invoke(0, "write", "", 1).ok(0).invoke(0, "enqueue", "", 1).history).name, "");
  EXPECT_EQ(data_type_of(elsewhere().invoke(0, "transfer", "", 1).history).name, "");
  EXPECT_EQ(
      data_type_of(elsewhere().invoke(0, "txn", "", List{List{"append", "x", 1}, List{"w", "y", 1}}).history).name, "");
  EXPECT_EQ(data_type_of(elsewhere().history).name, "");
}

TEST(DataType, IsTheModelWhereOneIsNamed) {
  const DataType data_type = data_type_of(elsewhere().invoke(0, "read", "").history, "cas-register");
  EXPECT_EQ(data_type.name, "cas-register");
}

// If a history has no header that describes the test, its data type is inferred from its operations. That type then
// selects the checkers.
TEST(DataType, DecidesWhichCheckersFitAHistoryWithoutATestRecord) {
  const History counter = elsewhere().invoke(0, "add", "", 1).ok(0).invoke(0, "read", "").ok(0, 5).history;
  const Judgement judgement = judge(counter);
  EXPECT_EQ(judgement.data_type.name, "counter");
  EXPECT_EQ(judgement.verdict, Verdict::kInvalid);
  EXPECT_EQ(result_of(judgement, "counter").violations, 1);
  for (const Result& result : judgement.results) EXPECT_NE(result.checker, "convergence");
}

}  // namespace
}  // namespace checkers
