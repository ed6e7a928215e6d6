#include "harness/run/base/node_log.h"

#include <gtest/gtest.h>

#include "harness/session/results/store.h"
#include "tests/harness/run/fakes.h"

namespace harness {
namespace {

TEST(NodeLog, TheReportOfASanitizerIsFoundWithTheLinesThatFollow) {
  fake::Scratch scratch;
  ASSERT_TRUE(write_file(scratch.path() / "n1.log",
                         "listening\n==7==ERROR: AddressSanitizer: heap-use-after-free\n    #0 0x1 in merge\n"));
  EXPECT_EQ(crash_report(scratch.path() / "n1.log"),
            "==7==ERROR: AddressSanitizer: heap-use-after-free\n    #0 0x1 in merge");
}

TEST(NodeLog, AReportIsFoundButNotALineThatQuotesIt) {
  fake::Scratch scratch;
  const auto is_found = [log = scratch.path() / "n1.log"](const std::string& line) {
    return write_file(log, "Traceback\n  File\n" + line + "\n") && !crash_report(log).empty();
  };
  for (const std::string line :
       {"dynamo-node: ring.cc:7: void f(): Assertion `n > 0' failed.",
        "/usr/include/c++/12/array:7: T& at(): Assertion 'n < size()' failed.",
        "Assertion failed: n > 0 (ring.c: f: 7)", "../ring.cc:7:12: runtime error: signed integer overflow",
        "WARNING: ThreadSanitizer: data race (pid=7)", "==7==ERROR: LeakSanitizer: detected memory leaks",
        "\x1b[1m\x1b[31m==7==ERROR: AddressSanitizer: heap-use-after-free",
        "\x1b[1mring.cc:7:12:\x1b[1m\x1b[31m runtime error: \x1b[1m\x1b[0m\x1b[1mdivision by zero\x1b[0m",
        "WARNING: DATA RACE\r", "WARNING: DATA RACE", "AssertionError: n > 0",
        "Exception in thread \"main\" java.lang.AssertionError",
        "terminate called after throwing an instance of 'int'"}) {
    EXPECT_TRUE(is_found(line)) << line;
    EXPECT_FALSE(is_found("INFO a user sent: " + line)) << line;
  }
  for (const char* line : {"WARNING: ThreadSanitizer: memory layout is incompatible", "runtime error: no x",
                           "user.lua:1:2: runtime error: no x", "Assertion failed: no such user"})
    EXPECT_FALSE(is_found(line)) << line;
}

TEST(NodeLog, AnOrdinaryLogHasNoReport) {
  fake::Scratch scratch;
  ASSERT_TRUE(write_file(scratch.path() / "n1.log", "listening on 10.0.0.1:7000\nn2 is down\n"));
  EXPECT_EQ(crash_report(scratch.path() / "n1.log"), "");
  EXPECT_EQ(crash_report(scratch.path() / "n9.log"), "");
  EXPECT_EQ(log_tail(scratch.path() / "n1.log", 1), "n2 is down");
}

TEST(NodeLog, TheLogsOfARunAreReadByName) {
  fake::Scratch scratch;
  std::filesystem::create_directories(scratch.path() / "nodes" / "n1");
  ASSERT_TRUE(write_file(scratch.path() / "nodes" / "n2.log", "two\n"));
  ASSERT_TRUE(write_file(scratch.path() / "nodes" / "n1.log", "one\n"));
  const auto logs = read_logs(scratch.path()).value();
  ASSERT_EQ(logs.size(), 2u);
  EXPECT_EQ(logs[0].node, "n1");
  EXPECT_EQ(logs[1].text, "two\n");
  EXPECT_TRUE(read_logs(scratch.path() / "nodes")->empty());
  std::filesystem::create_directory(scratch.path() / "nodes" / "n3.log");
  EXPECT_FALSE(read_logs(scratch.path())) << "a log that cannot be read must not pass for an empty one";
}

}  // namespace
}  // namespace harness
