// A node's disk is restored from a backup, so the node has forgotten its later acknowledgements and votes.
#include "tests/node/sim/changing.h"

namespace node::sim {
namespace {

struct OldDisk : testing::Test {
  // Only read repair and recovery can update replicas here.
  Cluster t{{.hints = false, .anti_entropy = false}};
  std::string key = t.key_with_homes({0, 1, 2});

  void put_back(int node) {
    t.crash(node);
    t.put_back_disk(node);
    t.restart(node);
  }
};

TEST_F(OldDisk, IsFilledAgainBeforeItsNodeAnswersStrictReads) {
  ASSERT_EQ(t.set(0, key, "old"), "OK");
  t.run_for(2s);
  t.copy_disk(0);
  ASSERT_EQ(t.set(0, key, "new"), "OK");
  t.run_for(2s);
  put_back(0);
  EXPECT_FALSE(t.recovered(0));
  EXPECT_EQ(t.get(3, key, kStrict), "new");
  t.await_recovery();
  EXPECT_EQ(t.held(0, key), t.held(1, key));
}

TEST_F(OldDisk, DoesNotCountForAQuorumWhileNobodyCanTellItsAge) {
  ASSERT_EQ(t.set(0, key, "old"), "OK");
  t.run_for(2s);
  t.copy_disk(0);
  ASSERT_EQ(t.set(0, key, "new", {"W", "3"}), "OK");
  t.run_for(2s);
  t.isolate(0);
  put_back(0);
  const std::vector<std::string> meets_every_write = {"MODE", "strict", "R", "1", "W", "3"};
  EXPECT_TRUE(t.get(0, key, meets_every_write).is("TIMEOUT"));
  EXPECT_EQ(t.get(0, key, {"MODE", "strict", "R", "1"}), "old") << "R+W = N promises nothing";
  t.heal();
  t.await_recovery();
  EXPECT_EQ(t.get(0, key, meets_every_write), "new");
}

TEST_F(OldDisk, ThatIsTheLatestOneIsNoneAsLongAsNothingWasWritten) {
  ASSERT_EQ(t.set(0, key, "v"), "OK");
  t.run_for(2s);
  t.crash(0);
  t.copy_disk(0);
  t.run_for(10s);
  t.put_back_disk(0);
  t.restart(0);
  EXPECT_TRUE(t.recovered(0));
  EXPECT_EQ(t.status(0)["votes"], "yes");
}

TEST_F(OldDisk, BringsBackWhatAllOthersHaveLost) {
  ASSERT_EQ(t.set(0, key, "v"), "OK");
  t.run_for(2s);
  t.copy_disk(0);
  t.set(0, "another", "v");
  t.run_for(2s);
  t.crash_all();
  for (int node = 1; node < t.size(); ++node) t.lose_disk(node);
  t.put_back_disk(0);
  t.restart_all();
  t.await_recovery();
  EXPECT_TRUE(t.await([&] { return t.get(3, key, kStrict) == "v"; }, 10s));
}

void expect_that_a_forgotten_deletion_holds(bool disk_hangs) {
  Cluster t({.max_hint_age = 2s, .reap_after = 5s});
  const std::string key = t.key_with_homes({0, 1, 2});
  ASSERT_EQ(t.set(0, key, "v"), "OK");
  ASSERT_EQ(t.set(0, "stays", "v"), "OK");
  t.run_for(2s);
  t.copy_disk(0);
  ASSERT_EQ(t.del(1, key), 1);
  ASSERT_TRUE(t.await([&] { return t.held(0, key).context.empty() && t.held(1, key).context.empty(); }, 30s));
  t.crash(0);
  t.put_back_disk(0);
  t.start(0);
  if (disk_hangs) t.hold_disk(0);
  t.run_for(3s);
  EXPECT_TRUE(t.get(1, key).null());
  t.release_disk(0);
  t.await_recovery();
  t.run_for(10s);
  for (int node = 0; node < t.size(); ++node) EXPECT_TRUE(t.held(node, key).versions.empty()) << t.name(node);
  EXPECT_EQ(t.get(0, "stays", kStrict), "v");
  t.crash(0);
  t.restart(0);
  EXPECT_TRUE(t.get(0, key).null()) << "nor after another restart";
}

TEST(OldDisks, BringNoKeyBackWhoseDeletionIsForgotten) { expect_that_a_forgotten_deletion_holds(false); }
TEST(OldDisks, ShowNothingThatTheyAreStillErasing) { expect_that_a_forgotten_deletion_holds(true); }

// Checks that restoring node `old` from a backup does not bring back a deleted key. The steps:
// 1. The backup is taken while the node holds a record or hint for the key.
// 2. The key is deleted, and its tombstone is erased everywhere.
// 3. The node is restored, and starts while cut off. Its first Hello messages are lost, and the next ones arrive late.
// 4. Once the node hears its peers, the callback `then` runs.
void expect_that_nothing_spreads_before_a_greeting(int old,
                                                   const std::function<void(Cluster&, const std::string&)>& then) {
  Cluster t({.max_hint_age = 2s, .reap_after = 5s});
  const std::string key = t.key_with_homes({0, 1, 2});
  const bool home = old <= 2;
  if (!home) t.isolate(old), t.let_suspect();
  ASSERT_EQ(t.set(old, key, "v", {"W", home ? "3" : "1"}), "OK");
  t.run_for(1100ms);
  t.copy_disk(old);
  t.heal();
  ASSERT_TRUE(t.settle());
  ASSERT_EQ(t.del(1, key), 1);
  ASSERT_TRUE(t.await([&] { return t.held(0, key).context.empty() && t.held(1, key).context.empty(); }, 30s));
  t.crash(old);
  t.put_back_disk(old);
  t.isolate(old);
  t.start(old);
  t.run_for(150ms);
  t.heal();
  for (int node = 0; node < t.size(); ++node) t.network().slow(old, node, 120ms);
  ASSERT_TRUE(t.await([&] { return t.up(old, 1) && t.up(old, 2); }, 1s));
  then(t, key);
  t.run_for(3s);
  for (int node = 0; node < t.size(); ++node) EXPECT_TRUE(t.held(node, key).versions.empty()) << t.name(node);
}

TEST(OldDisks, RepairNobodyBeforeTheyAreGreeted) {
  expect_that_nothing_spreads_before_a_greeting(0, [](Cluster& t, const std::string& key) {
    t.get(0, key, {"R", "1"});
  });
}

TEST(OldDisks, AnswerNoOtherNodeBeforeTheyAreGreeted) {
  expect_that_nothing_spreads_before_a_greeting(0, [](Cluster& t, const std::string& key) { t.get(1, key); });
}

TEST(OldDisks, DeliverNoHintBeforeTheyAreGreeted) {
  expect_that_nothing_spreads_before_a_greeting(3, [](Cluster&, const std::string&) {});
}

TEST(OldDisks, DoNotVoteASecondTime) {
  Changing t(with_spares(3, 0));
  t.run_for(2s);
  t.copy_disk(0);
  ASSERT_EQ(t.set(0, "key", "v"), "OK");
  t.run_for(2s);
  t.isolate(2);
  t.let_suspect();
  ASSERT_EQ(t.admin(0, {"QUORUMS", "3", "2", "3"}), "OK");  // two of the three members agree
  const std::string epoch = t.status(2)["epoch"];
  t.crash(0);
  t.put_back_disk(0);
  t.heal();
  t.isolate(1);
  t.restart(0);
  t.let_suspect();
  EXPECT_TRUE(t.admin(2, {"QUORUMS", "3", "3", "2"}).is("TIMEOUT")) << "it would be another table of the same epoch";
  EXPECT_EQ(t.status(2)["epoch"], epoch);
  t.heal();
  ASSERT_TRUE(t.calm());
  EXPECT_EQ(t.status(0)["digest"], t.status(1)["digest"]);
}

}  // namespace
}  // namespace node::sim
