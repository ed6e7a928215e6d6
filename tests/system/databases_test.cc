// Runs the harness against real databases. It must find the behaviour that has been published for each
// (docs/targets.md, Real databases).
#include <gtest/gtest.h>

#include "harness/base/command.h"
#include "tests/system/example.h"

namespace system_test {
namespace {

// The text that ends the client command in an example's target file. Tests replace it to append flags.
constexpr const char* kEndOfClient = "\"{timeout}\"]";

// Returns how many of five runs find a violation. The other runs must be valid.
int violations(const std::string& example, const std::string& nemesis, const std::string& from = "",
               const std::string& to = "", const std::vector<std::string>& more = {}) {
  int found = 0;
  // Real runs differ, and one may leave too few answers for a verdict. Another seed then takes its place, once.
  for (int seed = 1, last = 5; seed <= last; ++seed) {
    const Workshop workshop;
    std::vector<std::string> flags = {"run",       "--target", example_with(workshop, from, to, example),
                                      "--nemesis", nemesis,    "--time-limit",
                                      "20s",       "--seed",   std::to_string(seed)};
    flags.insert(flags.end(), more.begin(), more.end());
    const Ended ended = workshop.run(flags);
    if (ended.exit_code == 2 && last == 5) {
      ++last;
      continue;
    }
    EXPECT_LE(ended.exit_code, 1) << ended.output << ended.errors;
    found += ended.exit_code == 1;
  }
  return found;
}

// etcd is documented to have linearizable registers, and serializable reads that may be stale.
class LongEtcd : public testing::Test {
 protected:
  void SetUp() override {
    if (harness::find_program("etcd").empty()) GTEST_SKIP() << "etcd is not installed (Debian: etcd-server)";
  }
};

TEST_F(LongEtcd, RegistersAreLinearizableUnderPartitionKillAndPause) {
  EXPECT_EQ(violations("etcd/etcd", "partition,kill,pause"), 0);
}

TEST_F(LongEtcd, SerializableReadsAreStale) {
  EXPECT_GE(violations("etcd/etcd", "partition", kEndOfClient, "\"{timeout}\", \"--serializable\"]"), 3) << "of 5 runs";
}

// A client that fails to renew its lease in time, for example during a pause, loses the lock but still believes that it
// holds it.
TEST_F(LongEtcd, LocksAreSafeOnlyWhileTheirLeaseLasts) {
  const std::vector<std::string> locks{"--workload", "lock", "--rate", "10"};
  // All three faults at once leave too few answers for a verdict.
  for (const char* nemesis : {"partition", "kill,pause"}) EXPECT_EQ(violations("etcd/etcd", nemesis, "", "", locks), 0);
  EXPECT_GE(violations("etcd/etcd", "partition", kEndOfClient, "\"{timeout}\", \"--lease\", \"2\"]", locks), 3)
      << "of 5 runs";
}

TEST_F(LongEtcd, TransactionsAreStrictSerializable) {
  EXPECT_EQ(violations("etcd/etcd", "partition,kill,pause", "", "", {"--workload", "txn-register"}), 0);
}

// PostgreSQL documents what each of its isolation levels guarantees.
class LongPostgresql : public testing::Test {
 protected:
  void SetUp() override {
    const bool there = std::filesystem::exists("/usr/lib/postgresql") &&
                       std::filesystem::exists("/usr/lib/python3/dist-packages/psycopg2");
    if (!there) GTEST_SKIP() << "PostgreSQL is not installed (Debian: postgresql, python3-psycopg2)";
  }
  // `isolation` is the level that the client asks for.
  static int found(const std::string& isolation, const std::string& nemesis, const std::string& workload,
                   const std::vector<std::string>& more = {}, const std::string& file = "postgresql") {
    std::vector<std::string> flags{"--workload", workload, "--concurrency", "10", "--rate", "500"};
    flags.insert(flags.end(), more.begin(), more.end());
    return violations("postgresql/" + file, nemesis, kEndOfClient,
                      "\"{timeout}\", \"--isolation\", \"" + isolation + "\"]", flags);
  }
};

TEST_F(LongPostgresql, RepeatableReadIsSnapshotIsolationWithWriteSkew) {
  EXPECT_EQ(found("repeatable read", "kill", "append"), 0);
  EXPECT_GE(found("repeatable read", "none", "append", {"--model", "serializable"}), 3) << "of 5 runs";
}

TEST_F(LongPostgresql, SerializableHasNoWriteSkew) {
  EXPECT_EQ(found("serializable", "kill", "append", {"--model", "serializable"}), 0);
}

TEST_F(LongPostgresql, ReadCommittedLosesUpdates) {
  EXPECT_GE(found("read committed", "none", "txn-register"), 3) << "of 5 runs";
  EXPECT_GE(found("read committed", "none", "bank"), 3) << "of 5 runs";
}

TEST_F(LongPostgresql, ReadsOfAReplicaAreStale) {
  EXPECT_EQ(found("repeatable read", "partition", "append", {}, "replica"), 0);
  const std::vector<std::string> fresh{"--model", "strong-snapshot-isolation"};
  EXPECT_EQ(found("repeatable read", "none", "append", fresh), 0);
  EXPECT_GE(found("repeatable read", "partition", "append", fresh, "replica"), 3) << "of 5 runs";
}

// ZooKeeper is documented to serve stale reads, unless a write precedes the read.
class LongZooKeeper : public testing::Test {
 protected:
  void SetUp() override {
    const bool there =
        std::filesystem::exists("/usr/share/java/zookeeper.jar") && !harness::find_program("java").empty();
    if (!there) GTEST_SKIP() << "ZooKeeper is not installed (Debian: libzookeeper-java, default-jre-headless)";
  }
};

TEST_F(LongZooKeeper, ReadsAfterAWriteAreLinearizableUnderPartitionAndPause) {
  EXPECT_EQ(violations("zookeeper/zookeeper", "partition,pause"), 0);
}

TEST_F(LongZooKeeper, LocalReadsAreStale) {
  EXPECT_GE(violations("zookeeper/zookeeper", "partition", ", \"--write-first\"]", "]"), 1) << "of 5 runs";
}

// Redis with Sentinel is known to lose writes: an isolated primary keeps acknowledging writes, and drops those writes
// when it rejoins.
TEST(LongRedisSentinel, AcknowledgedWritesAreLostInAPartition) {
  EXPECT_GE(violations("redis-sentinel/redis-sentinel", "partition", "", "", {"--workload", "counter"}), 2)
      << "of 5 runs";
}

// A single Redis server loses no writes. This shows that the losses with Sentinel come from replication.
TEST(LongRedisSentinel, OneServerAloneLosesNone) {
  for (const char* seed : {"1", "2", "3", "4", "5"}) {
    const Ended ended = Workshop().run({"run", "--target", "redis", "--workload", "counter", "--nemesis", "kill,pause",
                                        "--time-limit", "20s", "--seed", seed});
    EXPECT_EQ(ended.exit_code, 0) << ended.output << ended.errors;
  }
}

}  // namespace
}  // namespace system_test
