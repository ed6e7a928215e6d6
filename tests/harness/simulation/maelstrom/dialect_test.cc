// Our harness must send nodes what Maelstrom would send them, and must interpret their answers as Maelstrom would.
#include "harness/simulation/maelstrom/dialect.h"

#include <gtest/gtest.h>

#include "checkers/formats/syntax/json.h"
#include "harness/settings/topology.h"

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
  return to_json(Dialect(workload).outcome_of(from_json(body), "read")["value"]);
}
std::string after_error(int code, bool of_read) {
  return Dialect("lin-kv")
      .outcome_of(checkers::Map{{"type", "error"}, {"code", code}}, of_read ? "read" : "write")["type"]
      .string();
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

TEST(Dialect, OnlyAKeyCanBeMissing) {
  const checkers::Value missing = checkers::Map{{"type", "error"}, {"code", 20}};
  EXPECT_EQ(Dialect("g-counter").outcome_of(missing, "read")["type"].string(), "fail");
}

TEST(Dialect, AMalformedAnswerLeavesTheOutcomeOpen) {
  const struct {
    const char *workload, *asked, *body, *flaw;
  } answers[] = {
      {"lin-kv", "write", R"({"type":"cas_ok"})", R"(its type is "cas_ok", not "write_ok")"},
      {"lin-kv", "read", R"({"type":"read_ok"})", R"(it has no field "value")"},
      {"broadcast", "read", R"({"type":"read_ok","value":[]})", R"(it has no field "messages")"},
      {"g-counter", "read", R"({"type":"read_ok","value":1.5})", R"("value" must be a whole number)"},
      {"broadcast", "read", R"({"type":"read_ok","messages":[4,"5"]})", R"(the string "5" in place of the number 5)"},
      {"kafka", "send", R"({"type":"send_ok","offset":"1"})", R"("offset" must be a whole number)"},
      {"kafka", "poll", R"({"type":"poll_ok","msgs":{"1":[5]}})", R"("msgs" must be an object with a list)"},
  };
  for (const auto& answer : answers) {
    const checkers::Value outcome = Dialect(answer.workload).outcome_of(from_json(answer.body), answer.asked);
    EXPECT_EQ(outcome["type"].string(), "info") << answer.body;
    EXPECT_EQ(outcome["malformed"].string(), answer.body);
    EXPECT_NE(outcome["error"].string().find(answer.flaw), std::string::npos) << to_json(outcome);
  }
}

TEST(Dialect, OnlyStrictRulesForbidFurtherFields) {
  const checkers::Value body = from_json(R"({"type":"add_ok","in_reply_to":1,"msg_id":4,"delta":2})");
  EXPECT_EQ(Dialect("g-counter").flaw_of(body, "add"), "");
  EXPECT_EQ(Dialect("g-counter", true).flaw_of(body, "add"), R"(Maelstrom does not allow the field "delta":2 in it)");
}

TEST(Dialect, OnlyMaelstromsRulesTakeAReadOfZeroForOneOfNothing) {
  const checkers::Value body = from_json(R"({"type":"txn_ok","txn":[["r",0,0],["r",1,2]]})");
  EXPECT_EQ(to_json(Dialect("txn-rw-register", true).outcome_of(body, "txn")["value"]), R"([["r",0,null],["r",1,2]])");
  EXPECT_EQ(Dialect("txn-rw-register").outcome_of(body, "txn")["value"], body["txn"]);
}

TEST(Dialect, SpeaksKafka) {
  EXPECT_EQ(sent("kafka", R"({"f":"send","value":{"key":"3","msg":0}})"), R"({"type":"send","key":"3","msg":0})");
  EXPECT_EQ(sent("kafka", R"({"f":"commit","value":{"3":7}})"), R"({"type":"commit_offsets","offsets":{"3":7}})");
  EXPECT_EQ(sent("kafka", R"({"f":"assign","value":{"3":7}})"), R"({"type":"list_committed_offsets","keys":["3"]})");
}

TEST(Topology, HasMaelstromsShapes) {
  const std::vector<std::string> names = {"a", "b", "c", "d", "e"};
  EXPECT_EQ(to_json(topology_of("grid", names)),
            R"({"a":["d","b"],"b":["e","c","a"],"c":["b"],"d":["a","e"],"e":["b","d"]})");
  EXPECT_EQ(to_json(topology_of("line", names)), R"({"a":["b"],"b":["a","c"],"c":["b","d"],"d":["c","e"],"e":["d"]})");
  EXPECT_EQ(to_json(topology_of("tree", names)), R"({"a":["b","c"],"b":["a","d","e"],"c":["a"],"d":["b"],"e":["b"]})");
  EXPECT_EQ(to_json(topology_of("tree3", names)["a"]), R"(["b","c","d"])");
  EXPECT_EQ(to_json(topology_of("total", names)["c"]), R"(["a","b","d","e"])");
}

}  // namespace
}  // namespace harness::maelstrom
