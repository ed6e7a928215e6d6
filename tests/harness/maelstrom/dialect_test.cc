// Nodes get what Maelstrom would send them, and their answers mean what they would mean there.
#include "harness/maelstrom/dialect.h"

#include <gtest/gtest.h>

#include "checkers/formats/json.h"

namespace harness::maelstrom {
namespace {

checkers::Value from_json(const std::string& text) {
  checkers::Value value;
  EXPECT_TRUE(checkers::JsonReader(text).read(value)) << text;
  return value;
}
std::string sent(const char* workload, const char* operation) {
  return to_json(Dialect(workload).body_of(from_json(operation)));
}
std::string found(const char* workload, const char* body) {
  return to_json(Dialect(workload).outcome_of(from_json(body), true)["value"]);
}
std::string after_error(int code, bool of_read) {
  return Dialect("lin-kv").outcome_of(checkers::Map{{"type", "error"}, {"code", code}}, of_read)["type"].string();
}

TEST(Dialect, SendsIntegersWhereMaelstromDoes) {
  EXPECT_EQ(sent("broadcast", R"({"f":"add","key":"broadcast","value":"7"})"), R"({"type":"broadcast","message":7})");
  EXPECT_EQ(sent("g-set", R"({"f":"add","key":"g-set","value":"7"})"), R"({"type":"add","element":7})");
  EXPECT_EQ(sent("g-set", R"({"f":"read","key":"g-set"})"), R"({"type":"read"})");
  EXPECT_EQ(sent("lin-kv", R"({"f":"cas","key":"register:3","value":["1","2"]})"),
            R"({"type":"cas","key":3,"from":1,"to":2})");
}

TEST(Dialect, KeepsTextsThatWouldNotComeBackTheSame) {
  EXPECT_EQ(sent("g-set", R"({"f":"add","value":"007"})"), R"({"type":"add","element":"007"})");
  EXPECT_EQ(sent("lin-kv", R"({"f":"read","key":"3"})"), R"({"type":"read","key":"3"})");
  EXPECT_EQ(sent("echo", R"({"f":"echo","value":"7"})"), R"({"type":"echo","echo":"7"})");
}

TEST(Dialect, ReadsAnswersInTheWordsOfHistories) {
  EXPECT_EQ(found("broadcast", R"({"type":"read_ok","messages":[7,8]})"), R"(["7","8"])");
  EXPECT_EQ(found("broadcast", R"({"type":"read_ok","messages":null})"), "[]");
  EXPECT_EQ(found("lin-kv", R"({"type":"read_ok","value":7})"), R"("7")");
  EXPECT_EQ(found("g-counter", R"({"type":"read_ok","value":7})"), "7");
}

TEST(Dialect, OnlyDefiniteErrorsSayThatNothingHappened) {
  for (const int code : {11, 20, 22}) EXPECT_EQ(after_error(code, false), "fail") << code;
  for (const int code : {0, 13, 1000}) EXPECT_EQ(after_error(code, false), "info") << code;
  EXPECT_EQ(after_error(20, true), "ok");
}

}  // namespace
}  // namespace harness::maelstrom
