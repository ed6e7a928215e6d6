#include "checkers/promises.h"

#include <gtest/gtest.h>

#include <algorithm>

#include "tests/checkers/scenario.h"

namespace checkers {
namespace {

using Status = Promise::Status;

TestInfo info(const std::string& workload, const std::string& mode = "sloppy") {
  return Scenario(workload, mode).history.test;
}

// Stale reads are expected unless quorums are strict and R+W > N.
TEST(Promises, StaleReadsArePromisedAwayOnlyByStrictQuorumsThatMeet) {
  EXPECT_EQ(Promises(info("register")).quorum_reads.status, Status::kExpected);
  TestInfo strict = info("register", "strict");
  EXPECT_EQ(Promises(strict).quorum_reads.status, Status::kPromised);
  strict.read_quorum = 1;
  EXPECT_EQ(Promises(strict).quorum_reads.status, Status::kExpected);
  EXPECT_NE(Promises(strict).quorum_reads.text.find("1+2 does not exceed N = 3"), std::string::npos);
}

TEST(Promises, PlainValuesOfSeveralCoordinatorsAreOrderedByClocksUnlessTheyAreLinearizable) {
  TestInfo plain = info("register", "strict");
  plain.capabilities = {"dump", "sloppy", "operation-ids", "restart"};
  EXPECT_EQ(Promises(plain).quorum_reads.status, Status::kExpected);
  EXPECT_EQ(Promises(plain).lost_writes.status, Status::kNotJudged);
  plain.mode = "lin";
  EXPECT_EQ(Promises(plain).quorum_reads.status, Status::kPromised);
  TestInfo ordered = info("register", "strict");
  ordered.capabilities = {"sloppy", "ordered-writes"};
  EXPECT_EQ(Promises(ordered).quorum_reads.status, Status::kPromised);
  ordered.mode = "sloppy";
  EXPECT_EQ(Promises(ordered).quorum_reads.status, Status::kExpected);
  TestInfo one_server = info("register", "strict");
  one_server.capabilities = {"restart"};
  EXPECT_EQ(Promises(one_server).quorum_reads.status, Status::kPromised);
}

TEST(Promises, NIsNeverMoreThanThereAreNodes) {
  TestInfo test = info("register", "strict");
  test.nodes = {"n1"};
  test.read_quorum = test.write_quorum = 1;
  EXPECT_EQ(Promises(test).replicas, 1);
  EXPECT_EQ(Promises(test).quorum_reads.status, Status::kPromised);
}

// The guarantees of each way to merge carts.
TEST(Promises, EachMergeModeOfCartsHasItsPrice) {
  TestInfo test = info("cart");
  EXPECT_EQ(Promises(test).lost_additions.status, Status::kPromised);
  EXPECT_EQ(Promises(test).returned_items.status, Status::kPromised);
  test.merge = "union";
  EXPECT_EQ(Promises(test).lost_additions.status, Status::kPromised);
  EXPECT_EQ(Promises(test).returned_items.status, Status::kExpected);
  test.merge = "last-write-wins";
  EXPECT_EQ(Promises(test).lost_additions.status, Status::kExpected);
  EXPECT_EQ(Promises(test).quorum_reads.status, Status::kExpected);
  EXPECT_EQ(Promises(test).honest_items.status, Status::kPromised);
}

// A cart stored as one key per item has the usual guarantees for each item. But a read of the
// whole cart need not be a snapshot.
TEST(Promises, OfSegregatedCartsAreThoseOfObjectsForEachItem) {
  TestInfo test = info("cart");
  const std::vector<Promise> object = derive_promises(test);
  test.segregated_carts = true;
  std::vector<Promise> segregated = derive_promises(test);
  const auto more = std::find_if(segregated.begin(), segregated.end(), [](const Promise& row) {
    return row.text.find("consistent snapshot") != std::string::npos;
  });
  ASSERT_NE(more, segregated.end());
  EXPECT_EQ(more->checker, "cart");
  EXPECT_EQ(more->status, Status::kNotJudged);
  segregated.erase(more);
  ASSERT_EQ(segregated.size(), object.size());
  for (size_t i = 0; i < object.size(); ++i) EXPECT_EQ(segregated[i].text, object[i].text);
}

TEST(Promises, ConvergenceNeedsDumpsAndIsWaivedOnlyByTheUser) {
  TestInfo test = info("cart");
  EXPECT_EQ(Promises(test).convergence.status, Status::kPromised);
  test.hints = false;
  EXPECT_EQ(Promises(test).convergence.status, Status::kPromised) << "anti-entropy alone must do";
  test.bug = "no-anti-entropy";
  EXPECT_EQ(Promises(test).convergence.status, Status::kPromised) << "a planted bug is no excuse";
  test.anti_entropy = false;
  EXPECT_EQ(Promises(test).convergence.status, Status::kExpected);
  test.nemesis = {"none"};
  EXPECT_EQ(Promises(test).convergence.status, Status::kPromised) << "without faults every holder got every write";
  test.capabilities = {};
  EXPECT_EQ(Promises(test).convergence.status, Status::kPromised) << "final reads through all nodes must agree";
  test.nodes = {"n1"};
  EXPECT_EQ(Promises(test).convergence.status, Status::kNotJudged);
}

TEST(Promises, AStoreOfOnesOwnIsJudgedByWhatItsTargetFileSays) {
  TestInfo test = info("register");
  test.capabilities = {"black-box"};
  test.mode = "lin";
  test.nemesis = {"kill"};
  test.storage = "disk";
  EXPECT_EQ(Promises(test).linearizable.text.find("until"), std::string::npos);
  EXPECT_EQ(Promises(test).quorum_reads.text.find("R+W"), std::string::npos) << "nobody knows its quorums";
  test.storage = "memory";
  EXPECT_TRUE(Promises(test).linearizable.text.ends_with("until a node is killed, which loses its data"));
  EXPECT_TRUE(Promises(test).quorum_reads.text.ends_with("until a node is killed, which loses its data"));
}

// The capabilities of four external stores: an eventually consistent one and a linearizable one (both from target
// files), redis-server, and Maelstrom nodes.
const std::vector<std::string> kForeignStores[] = {{"black-box", "sloppy"},
                                                   {"black-box", "restart"},
                                                   {"black-box", "restart", "one-copy"},
                                                   {"standard-streams", "sloppy", "ordered-writes"}};

// Returns the text of all guarantees that a store with these capabilities is expected to give, for all workloads,
// modes, storages and faults.
std::string all_rows_of(const std::vector<std::string>& capabilities) {
  std::string rows;
  for (const char* workload : {"register", "counter", "set", "queue", "lock", "append", "txn-register", "bank"}) {
    for (const char* mode : {"sloppy", "strict", "lin"}) {
      for (const char* fault : {"none", "kill", "lose-disk"}) {
        for (const int variant : {0, 1, 2, 3, 4, 5, 6, 7}) {
          TestInfo test = info(workload, mode);
          test.capabilities = capabilities;
          test.nemesis = {fault};
          test.storage = (variant & 1) != 0 ? "memory" : "disk";
          test.read_quorum = test.write_quorum = (variant & 2) != 0 ? 1 : 2;
          test.anti_entropy = (variant & 4) != 0;
          for (const Promise& row : derive_promises(test)) rows += row.text + "\n";
        }
      }
    }
  }
  return rows;
}

TEST(Promises, AForeignStoreIsNeverDescribedInDynamosTerms) {
  const std::string of_dynamo = all_rows_of({"dump", "contexts", "sloppy"}) + all_rows_of({});
  for (const std::vector<std::string>& capabilities : kForeignStores) {
    const std::string rows = all_rows_of(capabilities);
    for (const char* word : {"R+W", "W-1", "N =", "sibling", "quorum", "MODE lin", "anti-entropy", "dump"}) {
      EXPECT_NE(of_dynamo.find(word), std::string::npos) << word;
      EXPECT_EQ(rows.find(word), std::string::npos) << word << " in a row of " << capabilities.front();
    }
  }
}

TEST(Promises, KillWithMemoryStorageIsALostDiskAndSaysSo) {
  TestInfo test = info("cart");
  test.nemesis = {"partition", "kill"};
  EXPECT_EQ(Promises(test).lost_additions.text.find("killed"), std::string::npos) << "LMDB keeps what it has";
  test.storage = "memory";
  EXPECT_NE(Promises(test).lost_additions.text.find("more than W-1 = 1 of the nodes"), std::string::npos);
  EXPECT_EQ(Promises(test).power_cycle.status, Status::kNotJudged);
}

TEST(Promises, WhereNobodyMendsReplicasTheEndIsPromisedByQuorumsThatMeet) {
  TestInfo test = info("register");
  test.nemesis = {"partition"};
  test.anti_entropy = false;
  EXPECT_EQ(Promises(test).lost_writes.status, Status::kPromised) << "R+W > N";
  EXPECT_FALSE(Promises(test).mended);
  test.read_quorum = 1;
  EXPECT_EQ(Promises(test).lost_writes.status, Status::kExpected);
  EXPECT_NE(Promises(test).lost_writes.text.find("R+W = 1+2 does not exceed N = 3"), std::string::npos);
  test.workload = "cart";
  EXPECT_EQ(Promises(test).lost_additions.status, Status::kExpected);
  EXPECT_EQ(Promises(test).returned_items.status, Status::kExpected);
  EXPECT_EQ(Promises(test).honest_items.status, Status::kPromised);
  test.workload = "counter";
  EXPECT_NE(Promises(test).counter_total.text.find("may miss acknowledged ones"), std::string::npos);
  test.nemesis = {"none"};
  EXPECT_TRUE(Promises(test).finals_complete) << "without faults every holder got every write";
  test.experiment = "non-expanding";
  EXPECT_FALSE(Promises(test).finals_complete) << "unless nobody sent it to them";
  EXPECT_EQ(Promises(test).convergence.status, Status::kExpected);
}

TEST(Promises, ModeLinSparesAMinorityOfDisks) {
  TestInfo test = info("register", "lin");
  EXPECT_EQ(Promises(test).spare_disks, 1);
  EXPECT_NE(Promises(test).linearizable.text.find("as long as at most 1 node loses its disk"), std::string::npos);
  test.replicas = 5;
  test.nodes = {"n1", "n2", "n3", "n4", "n5"};
  EXPECT_EQ(Promises(test).spare_disks, 2);
}

TEST(Promises, LostDisksReduceWhatIsPromisedOnAnyStorage) {
  TestInfo test = info("counter");
  for (const char* nemesis : {"lose-disk", "kill-storage"}) {
    test.nemesis = {nemesis};
    EXPECT_NE(
        Promises(test).counter_total.text.find("more than W-1 = 1 of the nodes that acknowledged it lose their disks"),
        std::string::npos);
  }
  test.nemesis = {"kill-ackers"};
  EXPECT_EQ(Promises(test).counter_total.text.find("W-1"), std::string::npos) << "LMDB keeps what it has";
  test.storage = "memory";
  EXPECT_NE(Promises(test).counter_total.text.find("W-1 = 1"), std::string::npos);
}

TEST(Promises, APowerCycleIsJudgedAsFarAsRedisPromises) {
  TestInfo test = info("cart");
  test.storage = "redis";
  EXPECT_EQ(Promises(test).power_cycle.status, Status::kPromised);
  test.storage = "redis-everysec";
  EXPECT_EQ(Promises(test).power_cycle.status, Status::kNotJudged);
}

TEST(Promises, SessionsArePromisedByModeLinAsLongAsNoDiskCanBeLost) {
  TestInfo test = info("register");
  EXPECT_EQ(Promises(test).sessions.status, Status::kExpected);
  test.mode = "lin";
  EXPECT_EQ(Promises(test).sessions.status, Status::kPromised);
  test.nemesis = {"kill"};
  EXPECT_EQ(Promises(test).sessions.status, Status::kPromised) << "LMDB keeps what it has";
  test.storage = "memory";
  EXPECT_EQ(Promises(test).sessions.status, Status::kExpected);
}

TEST(Promises, TheTableHoldsTheRowsOfTheWorkload) {
  const auto checkers_of = [](const std::string& workload) {
    std::vector<std::string> names;
    for (const Promise& row : derive_promises(info(workload))) names.push_back(row.checker);
    return names;
  };
  EXPECT_EQ(checkers_of("cart"), (std::vector<std::string>{"convergence", "convergence", "cart", "cart", "cart",
                                                           "quorum-reads", "recovery", "availability", "crashes"}));
  EXPECT_EQ(checkers_of("set"), (std::vector<std::string>{"convergence", "convergence", "set", "set", "set",
                                                          "quorum-reads", "recovery", "availability", "crashes"}));
  EXPECT_EQ(checkers_of("register"),
            (std::vector<std::string>{"convergence", "convergence", "siblings", "siblings", "sessions", "quorum-reads",
                                      "recovery", "availability", "crashes"}));
}

}  // namespace
}  // namespace checkers
