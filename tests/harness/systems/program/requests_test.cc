// Tests how requests are built from templates, and how answers are interpreted (docs/guides/targets.md).
#include "harness/systems/program/requests.h"

#include <gtest/gtest.h>

#include "checkers/value.h"
#include "harness/systems/definite_errors.h"
#include "harness/systems/program/json_script.h"
#include "harness/systems/wire.h"

namespace harness {
namespace {

using checkers::EventType;
using workloads::Operation;
using Protocol = Requests::Protocol;

Requests http_requests() {
  Requests requests{.protocol = Protocol::kHttp, .definite_errors = definite_http_errors()};
  requests.data[DataType::kRegister] = {
      {{"read", "GET /kv/{key}"}, {"write", R"(PUT /kv/{key}?by={value} {"value": {value}})"}}, "node.values.1"};
  requests.data[DataType::kCounter] = {{{"read", "GET /{key}"}, {"add", "POST /{key} {value}"}}, ""};
  return requests;
}

Requests redis_requests() {
  Requests requests{.protocol = Protocol::kRedis, .definite_errors = definite_redis_errors()};
  for (const std::string workload : {"counter", "lin-kv", "set", "log"}) {
    for (const KnownRequest& known : known_requests(workload)) {
      requests.data[workloads::data_of(workload)].templates[std::string(known.operation)] = known.redis;
    }
  }
  return requests;
}

Operation asking(Operation::Kind kind, const std::string& f, checkers::Value value = {}) {
  Operation made;
  made.kind = kind;
  made.f = f;
  made.key = "k:1";
  made.value = std::move(value);
  return made;
}

Reply http_answer(int64_t status, std::string body) {
  Reply reply;
  reply.kind = Reply::Kind::kString;
  reply.integer = status;
  reply.text = std::move(body);
  return reply;
}

class Asked {
 public:
  Asked(Requests requests, const Operation& asked)
      : requests_(std::move(requests)),
        script_(template_script(requests_, asked.kind, json_script(asked))),
        request(script_->request()) {}
  Completion answered(const Reply& reply) { return *script_->on_reply(reply); }
  Script& script() { return *script_; }

 private:
  const Requests requests_;
  const std::unique_ptr<Script> script_;

 public:
  const Request request;
};

TEST(Requests, AnHttpRequestHasTheValueInTheWordsOfItsPlace) {
  const Asked write(http_requests(), asking(Operation::Kind::kRegister, "write", "a \"b\""));
  EXPECT_EQ(write.request, (Request{"PUT", "/kv/k:1?by=a%20%22b%22", R"({"value": "a \"b\""})"}));
  EXPECT_EQ(Asked(http_requests(), asking(Operation::Kind::kCounter, "add", -3)).request,
            (Request{"POST", "/k:1", "-3"}));
}

TEST(Requests, AStatusTellsWhetherAWriteMayHaveHappened) {
  const auto outcome = [](int64_t status) {
    return Asked(http_requests(), asking(Operation::Kind::kRegister, "write", "a"))
        .answered(http_answer(status, ""))
        .outcome;
  };
  EXPECT_EQ(outcome(200), EventType::kOk);
  EXPECT_EQ(outcome(204), EventType::kOk);
  EXPECT_EQ(outcome(307), EventType::kFail) << "it was sent elsewhere";
  EXPECT_EQ(outcome(404), EventType::kFail);
  for (const int open : {302, 303, 408, 409, 499, 500, 503, 504}) EXPECT_EQ(outcome(open), EventType::kInfo) << open;
}

TEST(Requests, ALineEndIsNoPartOfAValueAndAListIsNoObject) {
  Requests plain = http_requests();
  plain.data[DataType::kRegister].value = "";
  const Operation read = asking(Operation::Kind::kRegister, "read");
  EXPECT_EQ(to_json(Asked(plain, read).answered(http_answer(200, "v1\r\n")).value), R"(["v1"])");
  EXPECT_TRUE(Asked(http_requests(), read).answered(http_answer(200, "[7]")).fields["malformed"].is_string());
}

Reply redis_error(std::string text) {
  Reply reply;
  reply.kind = Reply::Kind::kError;
  reply.text = std::move(text);
  return reply;
}

EventType outcome_of_write(Requests requests, const Reply& answer) {
  return Asked(std::move(requests), asking(Operation::Kind::kRegister, "write", "a")).answered(answer).outcome;
}

TEST(Requests, OnlyKnownErrorsOfRedisSayThatNothingHappened) {
  for (const char* text : {"READONLY replica", "LOADING", "WRONGTYPE no", "CLUSTERDOWN down", "ERR syntax error"}) {
    EXPECT_EQ(outcome_of_write(redis_requests(), redis_error(text)), EventType::kFail) << text;
  }
  for (const char* text : {"TIMEOUT no reply", "ERR timeout", "TRYAGAIN", "ASKEW", "ERR it has MOVED", ""}) {
    EXPECT_EQ(outcome_of_write(redis_requests(), redis_error(text)), EventType::kInfo) << text;
  }
}

TEST(Requests, AWriteThatWasOnlyAcceptedHasAnUnknownOutcome) {
  EXPECT_EQ(outcome_of_write(http_requests(), http_answer(202, R"({"ok":true})")), EventType::kInfo);
  EXPECT_EQ(outcome_of_write(http_requests(), http_answer(201, R"({"ok":true})")), EventType::kOk);
}

TEST(Requests, ATargetFileSaysWhichErrorsAreDefinite) {
  Requests redis = redis_requests(), http = http_requests();
  redis.definite_errors = {"ERR not the leader"};
  EXPECT_EQ(outcome_of_write(redis, redis_error("ERR not the leader: n2 is")), EventType::kFail);
  EXPECT_EQ(outcome_of_write(redis, redis_error("READONLY")), EventType::kInfo);
  http.definite_errors = {"409", "503 no leader"};
  EXPECT_EQ(outcome_of_write(http, http_answer(409, "")), EventType::kFail);
  EXPECT_EQ(outcome_of_write(http, http_answer(503, R"({"error":"no leader"})")), EventType::kFail);
  EXPECT_EQ(outcome_of_write(http, http_answer(503, "timed out")), EventType::kInfo);
  EXPECT_EQ(outcome_of_write(http, http_answer(400, "no leader")), EventType::kInfo);
}

TEST(Requests, ANodeThatAnswersWithAnErrorIsReadyUnlessItStillStarts) {
  EXPECT_TRUE(is_ready_answer(redis_requests(), DataType::kRegister, redis_error("TIMEOUT")));
  EXPECT_FALSE(is_ready_answer(redis_requests(), DataType::kRegister, redis_error("LOADING the dataset")));
  EXPECT_TRUE(is_ready_answer(http_requests(), DataType::kRegister, http_answer(408, "")));
  EXPECT_TRUE(is_ready_answer(http_requests(), DataType::kRegister, http_answer(200, "{}")));
  EXPECT_FALSE(is_ready_answer(http_requests(), DataType::kRegister, http_answer(503, "")));
}

TEST(Requests, AReadFindsItsValueInTheAnswer) {
  const auto read = [](Operation::Kind kind, int64_t status, const std::string& body) {
    return to_json(Asked(http_requests(), asking(kind, "read")).answered(http_answer(status, body)).value);
  };
  const auto kRegister = Operation::Kind::kRegister, kCounter = Operation::Kind::kCounter;
  EXPECT_EQ(read(kRegister, 200, R"({"node":{"values":["a","b"]}})"), R"(["b"])");
  EXPECT_EQ(read(kRegister, 200, R"({"node":{"values":["a",17]}})"), R"(["17"])");
  EXPECT_EQ(read(kRegister, 200, R"({"node":{}})"), "[]");
  EXPECT_EQ(read(kRegister, 200, ""), "[]");
  EXPECT_EQ(read(kRegister, 404, "no such key"), "[]");
  EXPECT_EQ(read(kCounter, 200, "17"), "17");
  EXPECT_EQ(read(kCounter, 200, "\"17\""), "17");
  EXPECT_EQ(read(kCounter, 404, ""), "0");
}

TEST(Requests, AnAnswerWithoutTheFormThatItMustHaveIsNoValue) {
  const Completion read =
      Asked(http_requests(), asking(Operation::Kind::kRegister, "read")).answered(http_answer(200, "hello"));
  EXPECT_EQ(read.fields["malformed"].string(), "hello");
  EXPECT_NE(to_json(read.fields).find("the response is not JSON"), std::string::npos) << to_json(read.fields);
}

TEST(Requests, HalfAnAnswerIsMalformedOnlyIfItsLengthSaysThatItIsWhole) {
  for (const bool cut : {false, true}) {
    Reply half = http_answer(200, R"({"node":{"val)");
    half.ends_with_connection = cut;
    const Completion read = Asked(http_requests(), asking(Operation::Kind::kRegister, "read")).answered(half);
    EXPECT_NE(read.outcome, EventType::kOk);
    EXPECT_EQ(read.fields["malformed"].is_null(), cut);
  }
}

TEST(Requests, RedisIsAskedInItsOwnWords) {
  const Asked add(redis_requests(), asking(Operation::Kind::kSet, "add", checkers::Map{{"member", "a b"}}));
  EXPECT_EQ(add.request, (Request{"SADD", "k:1", "a b"}));
  Reply members;
  members.kind = Reply::Kind::kArray;
  members.elements = {http_answer(0, "a"), http_answer(0, "7")};
  EXPECT_EQ(to_json(Asked(redis_requests(), asking(Operation::Kind::kSet, "read")).answered(members).value),
            R"([{"member":"a"},{"member":"7"}])");
  Reply error;
  error.kind = Reply::Kind::kError;
  error.text = "READONLY You can't write against a read only replica.";
  const Completion refused = Asked(redis_requests(), asking(Operation::Kind::kCounter, "add", 1)).answered(error);
  EXPECT_EQ(refused.outcome, EventType::kFail);
  EXPECT_EQ(refused.fields["error"].string(), error.text);
}

// Parses an answer as it comes over the connection.
Reply off_the_wire(const Wire& wire, std::string_view bytes) {
  const auto reader = wire.reader();
  reader->feed(bytes);
  return reader->next().value().value();
}

TEST(Requests, AnHttpRedirectNamesTheNodeAndThePath) {
  Asked write(http_requests(), asking(Operation::Kind::kCounter, "add", 3));
  EXPECT_FALSE(write.script().on_reply(off_the_wire(
      http_wire(), "HTTP/1.0 307 There\r\nLocation: http://n2:7001/leader/k:1\r\nContent-Length: 0\r\n\r\n")));
  EXPECT_EQ(write.script().redirect(), "n2:7001");
  EXPECT_EQ(write.script().request(), (Request{"POST", "/leader/k:1", "3"}));
  EXPECT_EQ(write.answered(http_answer(200, "")).outcome, EventType::kOk);
}

TEST(Requests, ACompareAndSetFailsIfTheAnswerSaysNo) {
  const Operation cas = asking(Operation::Kind::kRegister, "cas", checkers::List{"old", "new"});
  Requests http = http_requests();
  http.data[DataType::kRegister].templates["cas"] = "PUT /{key}?was={expected} {value}";
  EXPECT_EQ(Asked(http, cas).request, (Request{"PUT", "/k:1?was=old", "\"new\""}));
  EXPECT_EQ(Asked(http, cas).answered(http_answer(200, "")).outcome, EventType::kOk);
  EXPECT_EQ(Asked(http, cas).answered(http_answer(200, "false")).outcome, EventType::kFail);
  EXPECT_EQ(Asked(http, cas).answered(http_answer(412, "")).outcome, EventType::kFail);
  const auto by_redis = [&cas](const char* bytes) {
    return Asked(redis_requests(), cas).answered(off_the_wire(resp_wire(), bytes)).outcome;
  };
  EXPECT_EQ(by_redis("+OK\r\n"), EventType::kOk);
  EXPECT_EQ(by_redis(":1\r\n"), EventType::kOk);
  EXPECT_EQ(by_redis(":0\r\n"), EventType::kFail);
  EXPECT_EQ(by_redis("$-1\r\n"), EventType::kFail);
}

TEST(Requests, AnAnswerToACompareAndSetThatNobodyHasDescribedIsUnknown) {
  const Operation cas = asking(Operation::Kind::kRegister, "cas", checkers::List{"old", "new"});
  Requests http = http_requests(), redis = redis_requests();
  http.data[DataType::kRegister].templates["cas"] = "PUT /{key}?was={expected} {value}";
  const auto by_http = [&](const char* body) { return Asked(http, cas).answered(http_answer(200, body)).outcome; };
  const auto minus_one = [&] { return Asked(redis, cas).answered(off_the_wire(resp_wire(), ":-1\r\n")).outcome; };
  EXPECT_EQ(by_http(R"({"value": false})"), EventType::kInfo);
  EXPECT_EQ(by_http("no"), EventType::kInfo);
  EXPECT_EQ(minus_one(), EventType::kInfo);
  http.data[DataType::kRegister].swapped = {"*"};
  http.data[DataType::kRegister].mismatch = {R"(*"value":false*)"};
  redis.data[DataType::kRegister].mismatch = {"0", "-1"};
  EXPECT_EQ(by_http(R"({"value": false})"), EventType::kFail);
  EXPECT_EQ(by_http(R"({"value": true})"), EventType::kOk);
  EXPECT_EQ(minus_one(), EventType::kFail);
}

TEST(Requests, ALogIsAStreamOrAListOfRedis) {
  const auto answered = [](const char* f, const char* bytes) {
    return Asked(redis_requests(), asking(Operation::Kind::kLog, f, "r")).answered(off_the_wire(resp_wire(), bytes));
  };
  EXPECT_EQ(answered("append", "$3\r\n0-7\r\n").fields["offset"].integer(), 7);
  EXPECT_EQ(answered("append", "$3\r\n5-7\r\n").fields["offset"].integer(), 5'000'007);
  EXPECT_EQ(answered("append", ":2\r\n").fields["offset"].integer(), 2);
  EXPECT_TRUE(answered("append", "+OK\r\n").fields["offset"].is_null());
  EXPECT_EQ(to_json(answered("read", "*1\r\n*2\r\n+0-7\r\n*2\r\n+record\r\n+r\r\n").value), R"([[7,"r"]])");
  EXPECT_EQ(to_json(answered("read", "*2\r\n+a\r\n+b\r\n").value), R"([[1,"a"],[2,"b"]])");
  EXPECT_EQ(to_json(answered("read", "*0\r\n").value), "[]");
  EXPECT_EQ(answered("read", "*1\r\n*2\r\n+first\r\n+r\r\n").outcome, EventType::kInfo);
}

TEST(Requests, ATemplateMustSayWhatIsAsked) {
  EXPECT_EQ(template_error(Protocol::kHttp, "read", "GET /{key}"), "");
  EXPECT_NE(template_error(Protocol::kHttp, "read", "{key}"), "");
  EXPECT_NE(template_error(Protocol::kHttp, "read", "GET /{kee}"), "");
  EXPECT_NE(template_error(Protocol::kRedis, "write", "SET {key} {vaule}"), "");
}

}  // namespace
}  // namespace harness
