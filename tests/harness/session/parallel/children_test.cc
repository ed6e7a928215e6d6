#include "harness/session/parallel/children.h"

#include <gtest/gtest.h>
#include <unistd.h>

#include <csignal>
#include <cstdio>
#include <cstdlib>

#include "harness/base/signals.h"
#include "harness/session/run_error.h"

namespace harness {
namespace {

using namespace std::chrono_literals;

TEST(Children, SendTheirReportsBeforeTheirEnd) {
  Children workers;
  const std::string long_text(1 << 20, 'x');  // more than a pipe holds
  const size_t talker = workers.start([&](const Report& report) {
    report("one\ttwo\n");
    report(long_text);
    return 0;
  });
  const size_t victim = workers.start([](const Report& report) -> int {
    report("before");
    std::abort();
  });
  std::vector<std::string> said[2];
  while (workers.any_running()) {
    for (const Children::Event& event : workers.poll(1s))
      said[event.child].push_back(event.ended ? std::to_string(event.ended->signal) : event.report.string());
  }
  EXPECT_TRUE(said[talker] == (std::vector<std::string>{"one\ttwo\n", long_text, "0"}));
  EXPECT_EQ(said[victim], (std::vector<std::string>{"before", std::to_string(SIGABRT)}));
}

TEST(Children, AResultSaysHowTheChildEnded) {
  using enum ChildResult::End;
  (void)Signals();  // forgets the signal of an earlier test
  const ChildResult invalid = run_in_child([](const Report&) { return 1; });
  EXPECT_EQ(invalid.end, kVerdict);
  EXPECT_EQ(invalid.verdict, checkers::Verdict::kInvalid);
  EXPECT_EQ(run_in_child([](const Report&) { return kBadArguments; }).end, kRefused);
  EXPECT_EQ(run_in_child([](const Report&) { return kHarnessFailed; }).end, kFailed);
  EXPECT_EQ(run_in_child([](const Report&) -> int { std::abort(); }).end, kCrashed);
  EXPECT_EQ(run_in_child([](const Report&) { return std::raise(SIGKILL); }).end, kKilled);
  EXPECT_EQ(run_in_child([](const Report&) { return pause(); }, {.deadline = std::chrono::steady_clock::now()}).end,
            kOutOfTime);
}

TEST(Children, ResultsAreTheLastReportOrElseTheOutput) {
  const auto work = [](bool reports) {
    return [reports](const Report& report) {
      std::fputs("[1]", stdout);
      std::fputs("for people", stderr);
      if (reports) report("first");
      if (reports) report("last");
      return 0;
    };
  };
  const ChildResult printed = run_in_child(work(false), {.captured = true});
  EXPECT_EQ(checkers::to_json(printed.results), "[1]");
  EXPECT_EQ(printed.errors, "for people");
  EXPECT_EQ(run_in_child(work(true), {.captured = true}).results.string(), "last");
}

TEST(Children, AnInterruptIsPassedOnAndTheChildStillReports) {
  const pid_t parent = getpid();
  const auto work = [parent](const Report& report) {
    kill(parent, SIGINT);
    while (!Signals::interrupted()) usleep(1'000);
    report("cleaned up");
    return 0;
  };
  {
    const Signals signals;
    const ChildResult result = run_in_child(work, {.interrupted_once = true});
    EXPECT_EQ(result.end, ChildResult::End::kInterrupted);
    EXPECT_EQ(result.results.string(), "cleaned up");
  }
  (void)Signals();  // so that later tests are not interrupted
}

}  // namespace
}  // namespace harness
