// Tests which lines of a client program are answers, and which answers fit no value.
#include <gtest/gtest.h>
#include <sys/socket.h>
#include <unistd.h>

#include "checkers/formats/syntax/json.h"
#include "harness/base/event_loop.h"
#include "harness/base/scratch.h"
#include "harness/systems/program/client_channel.h"
#include "harness/systems/program/json_script.h"
#include "harness/systems/program/program_client.h"
#include "tests/harness/systems/replies.h"

namespace harness {
namespace {

using Data = workloads::Operation::Kind;

Completion after_line(Data kind, const std::string& line) {
  workloads::Operation read;
  read.kind = kind;
  read.f = kind == Data::kAppend ? "txn" : "read";
  read.retried = true;
  if (kind == Data::kAppend) read.value = checkers::parse_json(R"([["r",1,null]])").value();
  return json_script(read)->on_reply(text(line)).value();
}
Completion after_value(Data kind, const std::string& value) {
  return after_line(kind, R"({"type":"ok","value":)" + value + "}");
}

TEST(Answers, ASuccessThatFitsNoValueIsMalformedAndNotTriedAgain) {
  const std::string seven = R"({"1":1,"2":1,"3":1,"4":1,"5":1,"6":1,"7":1)";
  const std::pair<Data, std::string> answers[] = {
      {Data::kCounter, "1.5"},
      {Data::kCounter, '"' + std::string(300, 'x') + '"'},
      {Data::kRegister, "{}"},
      {Data::kSet, "[null]"},
      {Data::kCart, R"(["milk"])"},
      {Data::kCart, R"([{"item":"a","quantity":1,"tag":"t"},{"item":"a","quantity":1,"tag":"t"}])"},
      {Data::kLog, "[[1]]"},
      {Data::kAppend, R"([["r",2,null]])"},
      {Data::kBank, "{}"},
      {Data::kBank, seven + "}"},
      {Data::kBank, seven + R"(,"8":null})"},
      {Data::kBank, seven + R"(,"8":1,"9":0})"}};
  for (const auto& [kind, value] : answers) {
    const Completion done = after_value(kind, value);
    EXPECT_EQ(done.outcome, checkers::EventType::kInfo) << value;
    EXPECT_EQ(done.fields["malformed"].string(), value.substr(0, 200));
  }
}

TEST(Answers, AWriteCarriesTheContextOfItsReadAndHasNoEffectBeforeThat) {
  workloads::Operation write;
  write.f = "write";
  write.key = "k";
  write.value = "c";
  const auto early = context_script(write), late = context_script(write);
  EXPECT_EQ(early->request(), Request{R"({"f":"read","key":"k"})"});
  EXPECT_EQ(early->give_up("late").outcome, checkers::EventType::kFail);
  EXPECT_FALSE(late->on_reply(text(R"({"type":"ok","value":["a","b"],"context":{"n1":2}})")));
  EXPECT_EQ(late->request(), Request{R"({"f":"write","key":"k","value":"c","context":{"n1":2}})"});
  const Completion done = late->give_up("late");
  EXPECT_EQ(done.outcome, checkers::EventType::kInfo);
  EXPECT_EQ(to_json(done.fields["parents"]), R"(["a","b"])");
}

TEST(Answers, AValueThatIsNoJsonIsMalformedAndNoStrayLine) {
  const std::string line = R"({"type": "ok", "value": NaN})";
  EXPECT_TRUE(is_answer_line(line));
  EXPECT_FALSE(is_answer_line("DEBUG " + line));
  EXPECT_FALSE(is_answer_line(R"({"type":"ok","value":1}{"level":"debug"})"));
  EXPECT_EQ(after_line(Data::kCounter, line).fields["malformed"].string(), line);
}

TEST(Answers, OtherSpellingsOfAValueAreThatValue) {
  EXPECT_EQ(to_json(after_value(Data::kCounter, "5.0").value), "5");
  EXPECT_EQ(to_json(after_value(Data::kCounter, R"("-5")").value), "-5");
  EXPECT_EQ(to_json(after_value(Data::kRegister, "5").value), R"(["5"])");
  EXPECT_EQ(to_json(after_value(Data::kSet, "null").value), "[]");
  EXPECT_EQ(to_json(after_value(Data::kAppend, R"([["r","1",[2.0]]])").value), R"([["r",1,[2]]])");
}

TEST(Answers, ARefusalByTheNodeIsMarked) {
  EXPECT_TRUE(after_line(Data::kSet, R"({"type":"fail","refused":true})").fields["refused"].boolean());
  EXPECT_TRUE(after_line(Data::kSet, R"({"type":"fail"})").fields["refused"].is_null());
}

TEST(Answers, LinesOfALogAreNone) {
  for (const char* line : {"", "WARN", "7", R"({"level":"info"})", R"({"type":"info","msg":"up"})", R"({"type":"ok")"})
    EXPECT_FALSE(is_answer_line(line)) << line;
  for (const char* line : {R"({"type":"info"})", R"({"type":"info","error":"","ms":3})", "{\"type\":\"ok\"}\r"})
    EXPECT_TRUE(is_answer_line(line)) << line;
}

// Sends two requests. After each, the program takes `steps`: it reads the request (<), writes a line (a letter), or
// lets the harness read (a dot). Returns the lines that may be answers.
std::string timely_lines(std::string_view steps) {
  int ends[2];
  EXPECT_EQ(socketpair(AF_UNIX, SOCK_STREAM, 0, ends), 0);
  ClientChannel channel = ClientChannel::open(Fd(ends[0])).value();
  const Fd program(ends[1]);
  std::string timely;
  for (int request = 0; request < 2; ++request) {
    channel.receive();
    channel.send("?");
    for (const char step : steps) {
      char bytes[] = {step, '\n'};
      if (step == '.') {
        for (const auto& line : channel.receive()) timely += line.early ? "" : line.text;
      } else {
        EXPECT_EQ(step == '<' ? ::read(program.get(), bytes, 2) : ::write(program.get(), bytes, 2), 2);
      }
    }
  }
  return timely;
}

TEST(Answers, WhatAProgramWroteBeforeItReadTheRequestIsNone) {
  for (const char* steps : {"<a.", "<.a.", "xy.<a.", "x<.a.", "x<a.", "x.y<a."})
    EXPECT_EQ(timely_lines(steps), "aa") << steps;
}

TEST(Answers, ComeAlsoForARequestThatIsLargerThanTheSocket) {
  const Scratch scratch("client");
  EventLoop loop;
  ProgramConnector connector(loop, {"sh", "-c", R"(head -n 1 | sed 's/.*,"end":/{"type":/'; cat)"});
  Host host;
  host.log = scratch.path() / "n1.log";
  const auto connection = connector.connect(host, {}, 1);
  std::string got;
  connection->send(
      {R"({"value":")" + std::string(1 << 20, 'x') + R"(","end":"ok"})"}, std::chrono::minutes(1),
      [&](const Connection::Outcome& outcome) { got = outcome.answered ? outcome.reply.text : outcome.why; });
  loop.run_until([&] { return !got.empty(); });
  EXPECT_EQ(got, R"({"type":"ok"})");
}

}  // namespace
}  // namespace harness
