#include "nemesis/schedule.h"

#include <gtest/gtest.h>

#include <vector>

namespace nemesis {
namespace {

using Action = FaultEvent::Action;

constexpr char kFile[] =
    "# workload=cart nodes=5 seed=7\n"
    "@1.200s p3 cart.add cart:17 milk 2 via n2\n"
    "@1.500s partition halves n1,n2|n3 n1>n3 n3>n1 n2>n3 n3>n2\n"
    "\n"
    "@4.000s heal\n"
    "@5.250s kill n2 n4\n"
    "@6.000s restart n2 n4\n"
    "@7.000s pause n1\n"
    "@8.000s resume n1\n";

std::string error_of(const std::string& text) {
  const auto schedule = parse_schedule(text);
  return schedule ? "no error" : schedule.error();
}

TEST(Schedule, ReadsTheOperationsAndTheHeaderOfARun) {
  const auto schedule = parse_schedule(kFile);
  ASSERT_TRUE(schedule) << schedule.error();
  EXPECT_EQ(schedule->header, "workload=cart nodes=5 seed=7");
  ASSERT_EQ(schedule->operations.size(), 1U);
  const OperationEvent& add = schedule->operations[0];
  EXPECT_EQ(add.at, Millis(1200));
  EXPECT_EQ(add.client, 3);
  EXPECT_EQ(add.node, "n2");
  EXPECT_EQ(add.operation.f, "add");
  EXPECT_EQ(add.operation.key, "cart:17");
  EXPECT_EQ(add.operation.value["quantity"].integer(), 2);
}

TEST(Schedule, SaysTheVersionOfItsFormatBehindTheHeader) {
  const auto schedule = parse_schedule(kFile);
  ASSERT_TRUE(schedule) << schedule.error();
  const std::string text = to_text(*schedule);
  EXPECT_TRUE(text.starts_with("# workload=cart nodes=5 seed=7\n# version=1\n@")) << text;
  EXPECT_EQ(to_text(parse_schedule(text).value()), text);
  EXPECT_EQ(error_of("# nodes=5\n# version=2\n@1s unheard-of n1\n"),
            "line 2: the schedule has format version 2, but this program supports only versions up to 1");
  EXPECT_EQ(error_of("# version=new\n"), "line 1: \"new\" is not a version of the schedule format");
  EXPECT_EQ(error_of("#version=new\n"), "line 1: \"new\" is not a version of the schedule format");
  EXPECT_EQ(parse_schedule("#nodes=5 version=new\n")->header, "nodes=5 version=new");
}

TEST(Schedule, ReadsTheFaultsOfARun) {
  const auto schedule = parse_schedule(kFile);
  ASSERT_TRUE(schedule) << schedule.error();
  ASSERT_EQ(schedule->faults.size(), 6U);
  const FaultEvent& partition = schedule->faults[0];
  EXPECT_EQ(partition.at, Millis(1500));
  EXPECT_EQ(partition.action, Action::kPartition);
  EXPECT_EQ(partition.shape, "halves");
  EXPECT_EQ(partition.sides, (std::vector<std::vector<std::string>>{{"n1", "n2"}, {"n3"}}));
  EXPECT_EQ(partition.cuts, (std::vector<Cut>{{"n1", "n3"}, {"n3", "n1"}, {"n2", "n3"}, {"n3", "n2"}}));
  const FaultEvent& kill = schedule->faults[2];
  EXPECT_EQ(kill.at, Millis(5250));
  EXPECT_EQ(kill.action, Action::kKill);
  EXPECT_EQ(kill.nodes, (std::vector<std::string>{"n2", "n4"}));
}

TEST(Schedule, PrintsTheLinesThatItRead) {
  std::vector<std::string> lines;
  const auto schedule = parse_schedule(kFile);
  ASSERT_TRUE(schedule) << schedule.error();
  for (const FaultEvent& fault : schedule->faults) lines.push_back(to_line(fault));
  EXPECT_EQ(lines, (std::vector<std::string>{"@1.500s partition halves n1,n2|n3 n1>n3 n3>n1 n2>n3 n3>n2",
                                             "@4.000s heal", "@5.250s kill n2 n4", "@6.000s restart n2 n4",
                                             "@7.000s pause n1", "@8.000s resume n1"}));
}

TEST(Schedule, IsWrittenAsItWasRead) {
  const std::string text =
      "# workload=cart nodes=5 seed=7\n# version=1\n"
      "@0.000s p0 counter.add counter:1 -3 via n1\n"
      "@1.000s heal\n"
      "@1.000s p12 register.write register:2 blind via n2\n"
      "@2.500s p1 register.read register:2\n";
  const auto schedule = parse_schedule(text);
  ASSERT_TRUE(schedule) << schedule.error();
  EXPECT_EQ(to_text(*schedule), text);
}

TEST(Schedule, FaultsOfTheSimulatedWorldAreWrittenAsTheyWereRead) {
  const std::string text =
      "@1.000s bad-network 10 0\n"
      "@1.100s bad-network 0 5 disordered\n"
      "@1.200s good-network\n"
      "@1.300s slow-links 120 n1>n2 n2>n1\n"
      "@1.400s fast-links\n"
      "@1.400s slow-disk n1\n"
      "@1.400s slow-disk 700 n2 n3\n"
      "@1.500s skew-clock -5000 n1 n2\n"
      "@1.600s drift-clock 1000 n3\n"
      "@1.600s strobe-clock -200 10 n1 n3\n"
      "@1.600s cut-clients n2\n"
      "@1.700s true-clock n1 n2 n3\n"
      "@1.800s fail-disk n4\n"
      "@1.900s good-disk n4\n";
  const auto schedule = parse_schedule(text);
  ASSERT_TRUE(schedule) << schedule.error();
  EXPECT_EQ(to_text(*schedule), text);
  EXPECT_EQ(error_of("@1s bad-network 10"),
            "line 1: bad-network: expected the percentages of lost and of duplicated messages, and optionally the word "
            "disordered");
  EXPECT_EQ(error_of("@1s bad-network 101 0"),
            "line 1: bad-network: expected the percentages of lost and of duplicated messages, and optionally the word "
            "disordered");
  EXPECT_EQ(error_of("@1s slow-links n1>n2"),
            "line 1: slow-links: expected MILLISECONDS, at most 10000, and from>to …");
  EXPECT_EQ(error_of("@1s slow-links 5 n1"), "line 1: \"n1\" is not a link: expected from>to");
  EXPECT_EQ(error_of("@1s strobe-clock 200 0 n1"),
            "line 1: strobe-clock: expected MILLISECONDS, at most 86400000, a PERIOD of 1 to 60000 milliseconds, and "
            "the names of nodes");
  EXPECT_EQ(error_of("@1s slow-disk 700"),
            "line 1: slow-disk: expected optionally MILLISECONDS, 1 to 10000, and the names of nodes");
  EXPECT_EQ(error_of("@1s skew-clock n1"),
            "line 1: skew-clock: expected MILLISECONDS, at most 86400000, and the names of nodes");
}

TEST(Schedule, APartitionNeedsNoSides) {
  const auto schedule = parse_schedule("@0.000s partition mine n1>n2");
  ASSERT_TRUE(schedule) << schedule.error();
  EXPECT_TRUE(schedule->faults[0].sides.empty());
}

TEST(Schedule, LinesAreTakenInOrderOfTime) {
  const auto schedule = parse_schedule("@2s heal\n@1.5s kill n1\n@1.25s pause n2\n");
  ASSERT_TRUE(schedule) << schedule.error();
  EXPECT_EQ(schedule->faults[0].at, Millis(1250));
  EXPECT_EQ(schedule->faults[1].at, Millis(1500));
  EXPECT_EQ(schedule->faults[2].at, Millis(2000));
}

TEST(Schedule, ItMayComeFromWindows) {
  const auto schedule = parse_schedule("\xEF\xBB\xBF# nodes=3 strict\r\n@1s kill n1\r\n\r\n@2s restart n1\r\n");
  ASSERT_TRUE(schedule) << schedule.error();
  EXPECT_EQ(schedule->header, "nodes=3 strict");
  ASSERT_EQ(schedule->faults.size(), 2u);
  EXPECT_EQ(schedule->faults[0].nodes, std::vector<std::string>{"n1"});
  std::string utf16;
  for (const char c : std::string("@1s kill n1")) utf16 += {c, '\0'};
  EXPECT_EQ(parse_schedule("\xFF\xFE" + utf16).value().faults.size(), 1u);
  EXPECT_EQ(error_of(utf16),
            "the file has zero bytes, so it is neither UTF-8 nor UTF-16 with a byte-order mark: save it as UTF-8");
}

TEST(Schedule, AnEmptyFileHasNoFaults) { EXPECT_TRUE(parse_schedule("")->faults.empty()); }

TEST(Schedule, ErrorsNameTheLineAndWhatWasExpected) {
  EXPECT_EQ(error_of("# x\n@1.200 heal"),
            "line 2: \"@1.200\" is not a time: a line begins with @ and its time in seconds, as in @1.500s");
  EXPECT_EQ(error_of("@1.2345s heal"),
            "line 1: \"@1.2345s\" is not a time: a line begins with @ and its time in seconds, as in @1.500s");
  EXPECT_EQ(error_of("@-1s heal"),
            "line 1: \"@-1s\" is not a time: a line begins with @ and its time in seconds, as in @1.500s");
  EXPECT_EQ(
      error_of("@99999999999999999999s heal"),
      "line 1: \"@99999999999999999999s\" is not a time: a line begins with @ and its time in seconds, as in @1.500s");
  EXPECT_EQ(
      error_of("@1s explode n1"),
      "line 1: \"explode\" is not an action: expected one of partition, heal, drop-acks, pass-acks, cut-clients, "
      "admit-clients, bad-network, good-network, slow-links, fast-links, narrow-links, wide-links, reset-connections, "
      "lose-messages, hold-messages, split-messages, break-connections, pass-messages, "
      "skew-clock, drift-clock, strobe-clock, true-clock, slow-disk, "
      "hang-disk, fail-disk, fill-disk, tear-disk, good-disk, pause, resume, stall-threads, resume-threads, "
      "kill-storage, lose-storage, "
      "restart-storage, stall-storage, lru-storage, lazy-storage, tight-storage, good-storage, evict-storage, upgrade, "
      "kill, terminate, kill-at-start, cut-power-at-start, "
      "unplug, lose-disk, copy-disk, old-disk, cut-power, flip-bit, truncate-file, "
      "begin, end, restart, "
      "kill-ackers, restart-ackers, join, leave, remove, or a client such as p0 and its operation");
  EXPECT_EQ(error_of("@1s p3 cart.add cart:1"), "line 1: cart.add: expected KEY ITEM QUANTITY");
  EXPECT_EQ(error_of("@1s p3 cart.add cart:1 milk 0"), "line 1: cart.add: expected KEY ITEM QUANTITY");
  EXPECT_EQ(error_of("@1s p3 cart.throw cart:1").substr(0, 63),
            "line 1: \"cart.throw\" is not an operation: choose from cart.add,");
  EXPECT_EQ(error_of("@1s").substr(0, 64), "line 1: the end of the line is not an action: expected one of pa");
  EXPECT_EQ(error_of("\n\n@1s kill"), "line 3: kill: expected the names of nodes");
  EXPECT_EQ(error_of("@1s heal n1"), "line 1: heal takes no arguments, but is followed by \"n1\"");
  EXPECT_EQ(error_of("@1s kill-ackers n1"), "line 1: kill-ackers: expected a number of nodes, at most 999");
  EXPECT_EQ(error_of("@1s kill-ackers 1000"), "line 1: kill-ackers: expected a number of nodes, at most 999");
  EXPECT_EQ(error_of("@1s partition"), "line 1: partition: expected the name of its shape");
  EXPECT_EQ(error_of("@1s partition halves n1|n2"),
            "line 1: a partition needs a name and at least one link to cut, as in: partition my-split n1>n2 (which "
            "drops messages from n1 to n2)");
  EXPECT_EQ(error_of("@1s partition halves n1>n2 n3"), "line 1: \"n3\" is not a link to cut: expected from>to");
  EXPECT_EQ(error_of("@1s partition halves n1>n2>n3"), "line 1: \"n1>n2>n3\" is not a link to cut: expected from>to");
  EXPECT_EQ(error_of("@1s partition halves n1>"), "line 1: \"n1>\" is not a link to cut: expected from>to");
}

TEST(Schedule, HasAtMostOneTourWhichIsWrittenLast) {
  const auto schedule = parse_schedule("@end tour n1 n3\n@1s heal\n");
  ASSERT_TRUE(schedule) << schedule.error();
  EXPECT_EQ(to_text(*schedule), "@1.000s heal\n@end tour n1 n3\n");
  const std::string advice = "a tour is one line with the names of nodes, as in: @end tour n1 n2 n3";
  for (const char* line : {"@end tour", "@end kill n1", "@5s tour n1", "@end"})
    EXPECT_EQ(error_of(line), "line 1: " + advice);
  EXPECT_EQ(error_of("@end tour n1\n@end tour n2"), "line 2: " + advice);
}

}  // namespace
}  // namespace nemesis
