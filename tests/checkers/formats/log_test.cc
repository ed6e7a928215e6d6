#include <gtest/gtest.h>

#include <sstream>

#include "tests/checkers/formats/reading.h"

namespace checkers {
namespace {

const std::string kFirst = "INFO  jepsen.util - 0\t:invoke\t:write\t4\n";

TEST(JepsenLog, OneOperationALineBehindItsLogger) {
  const auto h = read(kFirst +
                      "INFO  jepsen.util - 2\t:invoke\t:cas\t[1 0]\n"
                      "INFO  jepsen.util - :nemesis\t:info\t:start\tnil\n"
                      "INFO  jepsen.util - 0\t:info\t:write\t:timed-out\n"
                      "INFO  jepsen.util - 2\t:fail\t:cas\t[1 0]\n"
                      "INFO  jepsen.util - 3\t:invoke\t:read\tnil\n"
                      "INFO  jepsen.util - 3\t:ok\t:read\tnil\n");
  ASSERT_TRUE(h.has_value()) << to_string(h.error(), "h");
  ASSERT_EQ(h->events.size(), 7u);
  EXPECT_EQ(h->events[0].value.integer(), 4);
  EXPECT_EQ(h->events[1].value.list().size(), 2u);
  EXPECT_EQ(h->events[2].process, kNemesisProcess);
  EXPECT_EQ(h->events[3].type, EventType::kInfo);
  EXPECT_EQ(h->events[6].index, 6);
}

TEST(JepsenLog, LaterLogsAndHistoryTxtAreReadToo) {
  const auto log = read(
      "2026-01-01 10:00:00,001{GMT}\tINFO\t[main] jepsen.core: Test version 1\n"
      "2026-01-01 10:00:01,001{GMT}\tINFO\t[jepsen worker 3] jepsen.util: 3\t:invoke\t:read\t[\"x\" nil]\n"
      "2026-01-01 10:00:02,001{GMT}\tINFO\t[jepsen worker 3] jepsen.util: 3\t:fail\t:read\t[\"x\" nil]\t[:timeout "
      "\"n1\"]\n");
  ASSERT_TRUE(log.has_value()) << to_string(log.error(), "h");
  ASSERT_EQ(log->events.size(), 2u);
  EXPECT_EQ(log->events[1].key, "x");
  EXPECT_EQ(log->events[1].fields["error"].list().size(), 2u);

  const auto txt = read("0\t:invoke\t:read\tnil\n:nemesis\t:info\t:kill\t{:nodes [\"n1\"]}\n0\t:ok\t:read\t5\n");
  ASSERT_TRUE(txt.has_value()) << to_string(txt.error(), "h");
  EXPECT_EQ(txt->events[2].value.integer(), 5);
}

TEST(JepsenLog, TabsMayHaveBecomeSpaces) {
  const auto h = read("INFO  jepsen.util - 11  :invoke :read   nil\nINFO  jepsen.util - 11  :ok     :read   1\n");
  ASSERT_TRUE(h.has_value()) << to_string(h.error(), "h");
  EXPECT_EQ(h->events[1].value.integer(), 1);
  EXPECT_EQ(error_of("{:type :invoke :process 0 :f :read}"), "no error") << "and this is EDN";
}

// Lines must be recognised whatever the logger's name is: Jepsen 0.3.12 changed the logger that prints operations. In
// console output, no colon follows the name.
TEST(JepsenLog, TheNameOfTheLoggerDoesNotMatter) {
  for (const std::string before :
       {"", "INFO  jepsen.util - ", "2026-01-01 10:00:01,001{GMT}\tINFO\t[jepsen worker 3] jepsen.print: ",
        "control | INFO [2026-01-01 10:00:01,001] jepsen worker 3 - jepsen.print "}) {
    const auto h = read(before + "3\t:invoke\t:write\t4\n" +  //
                        before + ":nemesis\t:info\t:start\tnil\n" +
                        (before.empty() ? "" : before + "Run complete, all is :ok now\n") +  //
                        before + "3\t:ok\t:write\t4\n");
    ASSERT_TRUE(h.has_value()) << to_string(h.error(), "h") << " behind " << before;
    ASSERT_EQ(h->events.size(), 3u);
    EXPECT_EQ(h->events[1].process, kNemesisProcess);
    EXPECT_EQ(h->events[2].process, 3);
  }
}

// Jepsen prints a string error without its quotes, and any other error as EDN.
TEST(JepsenLog, ErrorsAreTextOrEdn) {
  const auto error_read = [](const std::string& error) {
    const auto h = read("0\t:invoke\t:write\t5\n0\t:info\t:write\t5\t" + error + "\n1\t:invoke\t:read\tnil\n");
    if (!h) return Value(to_string(h.error(), "h"));
    EXPECT_EQ(h->events.size(), 3u);
    EXPECT_EQ(h->events[1].value, Value(5));
    return h->events[1].fields["error"];
  };
  for (const std::string text : {"indeterminate: Read timed out", "node gave up waiting", "timeout", "5 of 7 (\"n1\"",
                                 "{:kind campaign, :message crash: no owner; refusing}"})
    EXPECT_EQ(error_read(text), Value(text));
  EXPECT_EQ(error_read("[:timeout \"n1\"]").list().size(), 2u);
  EXPECT_EQ(error_read(":timeout").string(), "timeout");
}

TEST(JepsenLog, ALineWithoutItsEndIsLeftOutWhereItsValueMayGoOn) {
  const std::string before = "0\t:invoke\t:write\t123\n0\t:ok\t:write\t123\n1\t:invoke\t:read\tnil\n";
  const auto read_with = [&](const std::string& last) {
    const auto h = read(before + last);
    EXPECT_TRUE(h.has_value()) << last;
    return h ? std::pair(h->events.size() - 3, h->notes.size()) : std::pair<size_t, size_t>(9, 9);
  };
  const std::pair<size_t, size_t> left_out(0, 1), taken(1, 0);
  for (const std::string last : {"1\t:ok", "1\t:ok\t:rea", "1\t:ok\t:read", "1\t:ok\t:read\t", "1\t:ok\t:read\t12",
                                 "1\t:ok\t:read\t:a", "1\t:ok\t:read\t[1 2", "1\t:ok\t:read\t\"a"})
    EXPECT_EQ(read_with(last), left_out) << last;
  for (const std::string last : {"1\t:ok\t:read\t123 ", "1\t:ok\t:read\tnil", "1\t:ok\t:read\t[1 2]",
                                 "1\t:ok\t:read\t\"a\"", "1\t:fail\t:read\t12\ttimed ou"})
    EXPECT_EQ(read_with(last), taken) << last;
}

TEST(JepsenLog, ProcessesMayHaveNames) {
  const auto h = read(
      "5\t:invoke\t:read\tnil\nclient-b\t:invoke\t:write\t1\nclient-a\t:invoke\t:write\t2\n"
      "client-b\t:ok\t:write\t1\n");
  ASSERT_TRUE(h.has_value()) << to_string(h.error(), "h");
  ASSERT_EQ(h->events.size(), 4u);
  EXPECT_EQ(h->events[1].process, 6);
  EXPECT_EQ(h->events[2].process, 7);
  EXPECT_EQ(h->events[3].process, 6);
  ASSERT_EQ(h->notes.size(), 1u);
  EXPECT_EQ(h->notes[0], "named processes are shown as numbers: client-a is 7, client-b is 6");
}

TEST(JepsenLog, MalformedLinesAreNamedByLineAndColumn) {
  EXPECT_EQ(error_of(kFirst + "INFO  jepsen.util - 1\t:invoke\t\"\"\t4\n"),
            "h:2:21: the operation has no field f, and its value is not a transaction");
  EXPECT_EQ(error_of(kFirst + "INFO  jepsen.util - 0\t:ok\t:write\n"),
            "h:2:33: expected PROCESS :TYPE :F VALUE, found the end of the line");
  EXPECT_EQ(error_of(kFirst + "INFO  jepsen.util - 0\t:ok\t:write\t[4\n"),
            "h:2:36: expected ']', found the end of the file");
  EXPECT_EQ(error_of(kFirst + "INFO  jepsen.util - x\t:ok\t:write\t4\n"),
            "h:2:21: process x completes write without an invocation");
  EXPECT_EQ(error_of(kFirst + "INFO  jepsen.util - 0\t:done\t:write\t4\n"),
            "h:2:23: :type must be :invoke, :ok, :fail or :info, found :done");
  EXPECT_EQ(error_of(kFirst + "INFO  jepsen.util - 1\t:ok\t:write\t4\n"),
            "h:2:21: process 1 completes write without an invocation");
  EXPECT_EQ(error_of(kFirst + "INFO  jepsen.util - 0\t:ok\t:write\t4 5 6\n"),
            "h:2:36: expected the end of the line after the value; write a value with several parts as a list, such as "
            "[1 2]");
}

}  // namespace
}  // namespace checkers
