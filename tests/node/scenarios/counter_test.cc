// Counters: an increment with an ID counts once, however often it is retried. An increment without an ID counts once
// per attempt.
#include <limits>

#include "tests/node/sim/cluster.h"

namespace node::sim {
namespace {

struct CounterTest : testing::Test {
  Cluster t;
  std::string key = t.key_with_homes({0, 1, 2});

  void heal() {
    t.heal();
    ASSERT_TRUE(t.settle());
  }
};

// The counter is the sum of the distinct operations.
TEST_F(CounterTest, AnIdentifiedIncrementRetriedThroughEveryNodeCountsOnce) {
  for (int node = 0; node < t.size(); ++node) EXPECT_TRUE(t.add_as(node, key, 5, {"ann", 1}, 5, 0).ok());
  EXPECT_EQ(t.count(3, key), 5);
  for (int node = 0; node < t.size(); ++node) EXPECT_TRUE(t.add_as(node, key, -2, {"ann", 2}, 5, 2).ok());
  EXPECT_EQ(t.count(3, key), 3);
}

TEST_F(CounterTest, RetriesOnBothSidesOfAPartitionCountOnce) {
  t.partition({0, 3}, {1, 2, 4});
  t.let_suspect();
  for (int node = 0; node < t.size(); ++node) EXPECT_TRUE(t.add_as(node, key, 5, {"ann", 1}, 5, 0).ok());
  EXPECT_TRUE(t.add_as(4, key, 7, {"bob", 1}, 7, 0).ok());
  heal();
  EXPECT_EQ(t.count(0, key), 12);
}

TEST_F(CounterTest, ALateRetryOfAnOldIncrementDoesNotUndoTheNext) {
  t.add_as(0, key, 5, {"ann", 1}, 5, 0);
  t.add_as(1, key, 3, {"ann", 2}, 8, 0);
  EXPECT_TRUE(t.add_as(2, key, 5, {"ann", 1}, 5, 0).ok());
  EXPECT_EQ(t.count(4, key), 8);
}

TEST_F(CounterTest, ASessionThatMovesToASideThatMissedItsFirstIncrementLosesNothing) {
  t.partition({0, 3}, {1, 2, 4});
  t.let_suspect();
  t.add_as(0, key, 5, {"ann", 1}, 5, 0);
  EXPECT_EQ(t.add_as(1, key, 3, {"ann", 2}, 8, 0), 8) << "the totals carry what this side never saw";
  heal();
  EXPECT_EQ(t.count(0, key), 8);
}

// Increments without an ID are not deduplicated.
TEST_F(CounterTest, APlainIncrementCountsOnceForEachAttempt) {
  // Use W=3 so that every replica has every earlier increment. A reply shows only the coordinator's own copy of the
  // counter.
  const Words all = {"W", "3"};
  EXPECT_EQ(t.call(0, {"INCR", key}, all), 1);
  EXPECT_EQ(t.call(1, {"INCRBY", key, "10"}, all), 11);
  EXPECT_EQ(t.call(2, {"DECR", key}, all), 10);
  EXPECT_EQ(t.call(3, {"DECRBY", key, "4"}, all), 6);
  EXPECT_EQ(t.call(4, {"COUNTER.INCR", key, "-6"}, all), 0);
  EXPECT_EQ(t.count(0, key), 0);
}

TEST_F(CounterTest, TakesAllOf64BitsAndRefusesWhatWouldOverflow) {
  const std::string most = "9223372036854775807", least = "-9223372036854775808";
  const Words all = {"W", "3"};
  EXPECT_EQ(t.call(0, {"INCRBY", key, most}, all), std::numeric_limits<int64_t>::max());
  EXPECT_EQ(t.call(0, {"INCR", key}, all).text, "ERR increment or decrement would overflow: the counter is " + most);
  EXPECT_EQ(t.call(1, {"DECRBY", key, most}, all), 0) << "the refused one has not happened";
  EXPECT_EQ(t.call(1, {"INCRBY", key, least}, all), std::numeric_limits<int64_t>::min());
  EXPECT_EQ(t.call(2, {"DECR", key}, all).text, "ERR increment or decrement would overflow: the counter is " + least);
  EXPECT_EQ(t.call(2, {"DECRBY", key, least}, all).text, "ERR decrement would overflow");
  for (const char* odd : {"01", "-0", "+1", " 1", "1.5", "", "9223372036854775808"}) {
    EXPECT_TRUE(t.call(0, {"INCRBY", key, odd}).is("ERR")) << odd;
  }
}

// A node stores the sum of its increments and the sum of its decrements, and both sums only grow. Here the sums exceed
// 64 bits while the counter's value fits. No operation may fail.
TEST_F(CounterTest, WhatOneNodeAddsAndSubtractsNeverRunsOut) {
  for (int i = 0; i < 10; ++i) {
    EXPECT_EQ(t.call(0, {"INCRBY", key, "9000000000000000000"}), 9'000'000'000'000'000'000);
    EXPECT_EQ(t.call(0, {"DECRBY", key, "9000000000000000000"}), 0);
  }
  EXPECT_EQ(t.count(0, key), 0);
}

TEST_F(CounterTest, WhatBothSidesOfAPartitionAddedMayExceed64BitsAndIsToldAsText) {
  t.partition({0, 3}, {1, 2, 4});
  t.let_suspect();
  for (int node : {0, 1}) EXPECT_TRUE(t.call(node, {"INCRBY", key, "9000000000000000000"}).ok());
  heal();
  EXPECT_EQ(t.get(3, key), "18000000000000000000");
  EXPECT_EQ(t.call(3, {"COUNTER.GET", key}).text,
            "ERR the counter is 18000000000000000000, more than 64 bits can say; GET shows it as text");
  EXPECT_EQ(t.call(0, {"DECRBY", key, "9000000000000000000"}), 9'000'000'000'000'000'000);
}

// Without retries, the final value is at least the sum of the acknowledged increments, and at
// most that plus the increments with unknown outcome.
TEST(PlainCounter, SLOW_EndsBetweenWhatWasAcknowledgedAndThatWithAllThatIsUnknown) {
  int unknown_in_all = 0, unknown_that_counted = 0;
  for (uint64_t seed = 1; seed <= 20; ++seed) {
    Cluster t({.seed = seed, .network = {.lost_percent = 30}});
    std::vector<World::Ticket> tickets;
    for (int i = 0; i < 100; ++i) {
      if (i % 20 == 10) t.crash(i / 20);
      if (i % 20 == 15) t.start(i / 20);
      const int node = i % t.size();
      if (t.running(node)) tickets.push_back(t.submit(node, {"INCR", "hits", "TIMEOUT", "100"}));
      t.run_for(30ms);
    }
    t.set_network({});
    t.run_for(2s);
    int acknowledged = 0, unknown = 0;
    for (const World::Ticket& ticket : tickets) {
      const Answer* answer = t.answered(ticket);
      ASSERT_NE(answer, nullptr);
      if (answer->ok()) ++acknowledged;
      if (answer->unknown()) ++unknown;
      EXPECT_TRUE(answer->ok() || answer->unknown() || answer->is("UNAVAIL")) << *answer;
    }
    ASSERT_TRUE(t.settle());
    const int64_t count = t.count(0, "hits").number;
    EXPECT_GE(count, acknowledged) << "seed " << seed;
    EXPECT_LE(count, acknowledged + unknown) << "seed " << seed;
    unknown_in_all += unknown;
    unknown_that_counted += static_cast<int>(count) - acknowledged;
  }
  EXPECT_GT(unknown_that_counted, 0);
  EXPECT_LT(unknown_that_counted, unknown_in_all) << "some never happened";
}

// Increments and decrements of one key on both sides of a partition, also below zero.
TEST_F(CounterTest, PlainIncrementsOfBothSidesAddUp) {
  t.partition({0, 3}, {1, 2, 4});
  t.let_suspect();
  for (int i = 0; i < 10; ++i) EXPECT_TRUE(t.add(i % t.size(), key, 1).ok());
  heal();
  EXPECT_EQ(t.count(0, key), 10);
  EXPECT_EQ(t.call(1, {"DECRBY", key, "13"}, {"W", "3"}), -3);
  EXPECT_EQ(t.get(4, key, {"R", "3"}), "-3");
}

TEST_F(CounterTest, ConcurrentIncrementsThroughOneNodeAllCount) {
  for (int i = 0; i < 50; ++i) t.submit(0, {"INCR", key});
  ASSERT_TRUE(t.settle());
  EXPECT_EQ(t.count(1, key), 50);
}

// A fallback node keeps running totals of the increments that it coordinates. Those totals must outlive the node's
// hints, which are deleted after hinted handoff.
TEST_F(CounterTest, AFallbackThatCoordinatesNeverReusesATotal) {
  for (int round = 1; round <= 3; ++round) {
    t.partition({0, 1, 2}, {3, 4});
    t.let_suspect();
    EXPECT_TRUE(t.add(3, key, 10).ok());
    EXPECT_TRUE(t.add(3, key, 1).ok());
    heal();
    EXPECT_EQ(t.hint_count(), 0u);
    EXPECT_EQ(t.count(0, key), round * 11);
  }
}

TEST_F(CounterTest, AFallbackThatCoordinatesNeverReusesADot) {
  std::vector<std::string> written;
  for (int round = 1; round <= 3; ++round) {
    t.partition({0, 1, 2}, {3, 4});
    t.let_suspect();
    std::string value = "round " + std::to_string(round);
    EXPECT_TRUE(t.vput(3, "x{" + key + "}", value).ok());
    written.push_back(value);
    heal();
    EXPECT_EQ(t.vget(0, "x{" + key + "}").values, written);
  }
}

TEST_F(CounterTest, AFallbackThatRestartsCountsUnderItsNewLife) {
  for (int round = 1; round <= 3; ++round) {
    t.partition({0, 1, 2}, {3, 4});
    t.let_suspect();
    EXPECT_TRUE(t.add(3, key, 10).ok());
    t.crash(3);
    t.restart(3);
    t.let_suspect();
    EXPECT_TRUE(t.add(3, key, 1).ok());
    heal();
    EXPECT_EQ(t.count(0, key), round * 11);
  }
}

TEST_F(CounterTest, TotalsBeyondTheLimitAreRefused) {
  EXPECT_TRUE(t.add_as(0, key, 1, {"ann", 1}, (uint64_t{1} << 62) + 1, 0).is("ERR"));
  EXPECT_TRUE(t.call(0, {"INCRBY", key, "99999999999999999999"}).is("ERR"));
  EXPECT_EQ(t.count(0, key), 0);
}

// A duplicated FORWARD message must not execute the request twice.
TEST_F(CounterTest, AForwardThatTheNetworkDoubledIsCarriedOutOnce) {
  t.set_network({.longest = 50ms, .doubled_percent = 100, .in_order = false});
  for (int i = 0; i < 20; ++i) EXPECT_TRUE(t.add(3, key, 1).ok());
  ASSERT_TRUE(t.settle());
  EXPECT_EQ(t.count(0, key), 20);
}

TEST_F(CounterTest, ALateSecondCopyOfAForwardedSetDoesNotSupersedeWhatCameAfterIt) {
  std::string plain = "p{" + key + "}";
  t.set_network({.longest = 200ms, .doubled_percent = 100, .in_order = false});
  for (int i = 0; i < 20; ++i) {
    ASSERT_TRUE(t.set(3, plain, "old", {"TIMEOUT", "5000"}).ok());
    ASSERT_TRUE(t.set(0, plain, "new", {"TIMEOUT", "5000"}).ok());
    t.run_for(1s);
    ASSERT_EQ(t.vget(1, plain, {"TIMEOUT", "5000"}).values, std::vector<std::string>{"new"});
  }
}

}  // namespace
}  // namespace node::sim
