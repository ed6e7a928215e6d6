#include "harness/run/base/recorder.h"

#include <gtest/gtest.h>

#include <fstream>
#include <thread>

#include "checkers/history_file.h"
#include "tests/harness/run/fakes.h"

namespace harness {
namespace {

checkers::Event invocation(int64_t process) {
  checkers::Event event;
  event.process = process;
  event.f = "add";
  event.key = "k";
  event.value = 1;
  event.fields.set("node", "n1");
  return event;
}

TEST(Recorder, TheFileReadsBackAsTheHistoryInMemory) {
  fake::Scratch scratch;
  struct LateLoop : EventLoop {
    using EventLoop::note_delay;
  } loop;
  auto recorder = fake::make_recorder(scratch, loop);
  recorder->phase("main");
  EXPECT_EQ(recorder->add(invocation(0)), 0);
  EXPECT_EQ(recorder->add(invocation(1)), 1);
  recorder->add(checkers::Poll{{}, 1, {"k"}});
  recorder->add(checkers::NodeExit{{}, "n1", 0, 9, true, ""});
  using std::chrono::milliseconds;
  for (const auto& [due, lateness] : {std::pair(0, 3), {1000, 200}, {1100, 300}, {2000, 150}})
    loop.note_delay(recorder->clock_zero() + milliseconds(due), milliseconds(lateness));
  recorder->note_hindrances();
  auto history = recorder->finish();
  ASSERT_TRUE(history);

  std::ifstream file(scratch.path() / "history.jsonl");
  auto read = checkers::read_history(file);
  ASSERT_TRUE(read) << read.error().reason;
  ASSERT_EQ(read->events.size(), 2u);
  EXPECT_EQ(read->events[1].time, history->events[1].time);
  EXPECT_EQ(read->events[1].fields, history->events[1].fields);
  EXPECT_EQ(read->phases[0].name, "main");
  EXPECT_EQ(read->polls[0].keys, std::vector<std::string>{"k"});
  EXPECT_EQ(read->exits[0].signal, 9);
  EXPECT_EQ(read->lateness, milliseconds(300));
  ASSERT_EQ(read->stalls.size(), 2u) << "a small delay is no stall, and two that overlap are one";
  EXPECT_EQ(read->stalls[0].due, milliseconds(1000));
  EXPECT_EQ(read->stalls[0].lateness, milliseconds(300));
}

TEST(Recorder, WhatHappensBeforeTheClockStartsHasTimeZero) {
  EventLoop loop;
  Recorder recorder({}, loop);
  loop.run_until([] { return false; }, loop.now() + std::chrono::milliseconds(5));
  recorder.add(nemesis_record("assertion"));
  recorder.add(checkers::NodeExit{{}, "n1", 0, 9, true, ""});
  recorder.start_clock();
  loop.run_until([] { return false; }, loop.now() + std::chrono::milliseconds(1));
  recorder.add(invocation(0));
  const checkers::History& history = recorder.settled();
  EXPECT_EQ(history.events[0].time, checkers::Nanos(0));
  EXPECT_EQ(history.exits[0].time, checkers::Nanos(0));
  EXPECT_GT(history.events[1].time, checkers::Nanos(0));
}

TEST(Recorder, WithoutAFileTheHistoryIsInMemoryAlone) {
  EventLoop loop;
  Recorder recorder({}, loop);
  recorder.phase("main");
  recorder.add(invocation(0));
  EXPECT_EQ(recorder.settled().events.size(), 1u);
  EXPECT_EQ(recorder.finish()->phases.size(), 1u);
}

TEST(Recorder, SettledShowsEverythingRecordedSoFar) {
  fake::Scratch scratch;
  EventLoop loop;
  auto recorder = fake::make_recorder(scratch, loop);
  for (int round = 1; round <= 50; ++round) {
    recorder->add(invocation(round));
    EXPECT_EQ(recorder->settled().events.size(), static_cast<size_t>(round));
  }
}

TEST(Recorder, ARunThatIsKilledLeavesWhatHappenedUntilThen) {
  fake::Scratch scratch;
  EventLoop loop;
  auto recorder = fake::make_recorder(scratch, loop);
  recorder->add(invocation(0));
  // The writer must flush without being asked. Wait twenty times the flush interval, because the machine may be busy.
  std::string text;
  for (int i = 0; i < 200 && text.find("\"invoke\"") == std::string::npos; ++i) {
    std::this_thread::sleep_for(Recorder::kFlush / 10);
    text = fake::read_file(scratch.path() / "history.jsonl");
  }
  EXPECT_NE(text.find("\"invoke\""), std::string::npos);
}

TEST(Recorder, AFileThatCannotBeWrittenIsNamed) {
  EventLoop loop;
  auto recorder = Recorder::create("/nowhere/history.jsonl", {}, loop);
  ASSERT_FALSE(recorder);
  EXPECT_EQ(recorder.error(), "cannot write /nowhere/history.jsonl: No such file or directory");
}

TEST(Recorder, AFullDiskIsAnErrorAndNotASilentLoss) {
  EventLoop loop;
  auto recorder = Recorder::create("/dev/full", {}, loop);
  ASSERT_FALSE(recorder);
  EXPECT_EQ(recorder.error(), "cannot write /dev/full: No space left on device");
}

TEST(Recorder, JudgesWhileItRecords) {
  fake::Scratch scratch;
  EventLoop loop;
  auto recorder = fake::make_recorder(scratch, loop);
  recorder->check_live();
  checkers::Event add = invocation(0);
  recorder->add(add);
  add.type = checkers::EventType::kOk;  // complete the increment, because a pending one may count several times
  recorder->add(add);
  checkers::Event read = invocation(1);
  read.f = "read";
  read.value = {};
  recorder->add(read);
  read.type = checkers::EventType::kOk;
  read.value = 7;
  recorder->add(read);
  while (!recorder->live().violation) {  // a check is due only when the history has grown
    recorder->add(nemesis_record("note"));
    recorder->settled();
  }
  const LiveCheck::State live = recorder->live();
  EXPECT_EQ(live.failed_checker, "counter");
  ASSERT_TRUE(live.violation);
  EXPECT_EQ(live.violation->events, (std::vector<int64_t>{2, 3}));
}

}  // namespace
}  // namespace harness
