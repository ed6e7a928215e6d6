// A cluster that grew from one node by joins. The settings of that node name no other member.
#include "tests/node/sim/changing.h"

namespace node::sim {
namespace {

class FirstNode : public testing::Test {
 protected:
  void SetUp() override {
    for (const int node : {1, 2}) {
      t.join_through(node, 0);
      ASSERT_TRUE(t.until([&] { return t.status(node)["members"].ends_with(t.name(node) + "=member"); }, 10s));
    }
    ASSERT_EQ(t.admin(0, {"QUORUMS", "3", "2", "2"}), "OK");
    ASSERT_TRUE(t.calm());
    ASSERT_EQ(t.set(0, "k", "old", {"W", "3"}), "OK");
    Options options;  // as the command line gives them
    options.peers = {{"n1", "10.0.0.1:7000"}};
    options.replicas = options.read_quorum = options.write_quorum = 1;
    options.ring = usual_ring();
    options.mode = Mode::kStrict;
    options.debug_commands = true;
    options.await_members = 500ms;
    t.configure(0, options);
    t.crash(0);
    t.lose_disk(0);
  }

  void expect_rejoined() {
    ASSERT_TRUE(t.until([&] { return t.status(0)["cluster"] == t.status(1)["cluster"]; }, 5s));
    ASSERT_TRUE(t.until([&] { return t.recovered(0) && t.status(0)["votes"] == "yes"; }, 10s));
    EXPECT_EQ(t.get(0, "k", {"R", "1"}), "old");
    EXPECT_EQ(t.set(0, "k", "new"), "OK");
    EXPECT_EQ(t.get(1, "k"), "new");
  }

  Changing t{{.nodes = 1, .spares = 2, .replicas = 1, .read_quorum = 1, .write_quorum = 1, .mode = Mode::kStrict}};
};

TEST_F(FirstNode, AnswersNoReadFromItsEmptyDiskAndIsRefilled) {
  const uint64_t epoch = t.stat(1, "epoch");
  t.start(0);
  for (int read = 0; read < 40; ++read, t.run_for(50ms)) {
    const Answer answer = t.get(0, "k", {"R", "1"});
    EXPECT_TRUE(answer.text == "old" || answer.is("UNAVAIL")) << answer;
  }
  expect_rejoined();
  EXPECT_EQ(t.stat(1, "epoch"), epoch + 1) << "its new disk votes only by a new table";
}

TEST_F(FirstNode, RejoinsWhenTheOthersComeBackLater) {
  t.isolate(0);
  t.start(0);
  t.run_for(3s);
  t.crash(0);
  t.start(0);
  t.heal();
  expect_rejoined();
}

// With its first settings it could not tell itself from a new cluster, so node/operating.md has them changed.
TEST_F(FirstNode, ThatIsStartedWithJoinNeverServesAlone) {
  t.isolate(0);
  t.join_through(0, {1, 2});
  for (int second = 0; second < 10; ++second, t.run_for(1s)) {
    EXPECT_TRUE(t.get(0, "k", {"R", "1", "MODE", "sloppy"}).is("UNAVAIL"));
    EXPECT_TRUE(t.set(0, "k", "alone", {"W", "1", "MODE", "sloppy"}).is("UNAVAIL"));
  }
  t.heal();
  expect_rejoined();
}

TEST_F(FirstNode, IsRefilledAlsoIfItCrashesOnTheWay) {
  t.start(0);
  const auto has_table = [&] {
    const std::string* table = t.disk(0).find(Table::kState, "table");
    return table != nullptr && table->find("n2") != std::string::npos;
  };
  ASSERT_TRUE(t.await(has_table, 1s));
  t.crash(0);
  t.start(0);
  EXPECT_FALSE(t.recovered(0));
  expect_rejoined();
}

// It may as well be another store that was given the address, so nothing is mixed or erased.
TEST_F(FirstNode, ThatHasTakenWritesAloneRefusesClientsOnceItKnows) {
  t.isolate(0);
  t.start(0);
  ASSERT_EQ(t.set(0, "alone", "v"), "OK");
  t.heal();
  ASSERT_TRUE(t.until([&] { return t.get(0, "k").is("UNAVAIL"); }, 3s));
  EXPECT_NE(t.set(0, "k", "new").text.find("restart it with an empty disk"), std::string::npos);
  EXPECT_EQ(t.stat(0, "records"), 1u);
  EXPECT_TRUE(t.get(1, "alone").null());
  t.crash(0);
  t.lose_disk(0);
  t.start(0);
  expect_rejoined();
}

// With the defaults of the command line.
class GrowingCluster : public testing::Test {
 protected:
  void join(int node) {
    t.join_through(node, 0);
    ASSERT_TRUE(t.until([&] { return t.status(node)["members"].ends_with(t.name(node) + "=member"); }, 10s));
    ASSERT_TRUE(t.calm());
  }
  std::string quorums() {
    const std::vector<std::string> found = t.call(0, {"CONFIG", "GET", "n", "r", "w"}).texts();
    return found.at(1) + found.at(3) + found.at(5);
  }
  // The disk of n1 is put back to the time when it was alone.
  void grow_and_roll_back() {
    ASSERT_EQ(t.set(0, "k", "old", lin), "OK");
    t.run_for(2s);
    t.copy_disk(0);
    for (const int node : {1, 2}) join(node);
    ASSERT_EQ(t.set(1, "k", "new", lin), "OK");
    t.run_for(2s);
    t.crash(0);
    t.put_back_disk(0);
  }

  const Words lin = {"MODE", "lin"};
  Changing t{{.nodes = 1, .spares = 3, .await_members = 500ms}};
};

TEST_F(GrowingCluster, RaisesItsQuorumsUpToThreeReplicas) {
  const std::vector<std::string> keys = t.write_keys(50, 1);
  EXPECT_EQ(quorums(), "111");
  join(1);
  EXPECT_EQ(quorums(), "222");
  join(2);
  EXPECT_EQ(quorums(), "322");
  EXPECT_EQ(t.stat(2, "records"), keys.size());
  join(3);
  EXPECT_EQ(quorums(), "322");
  t.expect_placed(keys);
}

TEST_F(GrowingCluster, ItsFirstNodeAnswersNothingFromAnImageOfItsTimeAlone) {
  grow_and_roll_back();
  t.start(0);
  for (int read = 0; read < 100; ++read, t.run_for(5ms)) {
    const Answer answer = t.get(0, "k", lin);
    EXPECT_TRUE(answer.text == "new" || answer.is("UNAVAIL")) << answer;
  }
  EXPECT_EQ(t.get(0, "k", lin), "new");
}

TEST_F(GrowingCluster, WithJoinSuchAnImageWaitsForAMemberHoweverLongThatTakes) {
  grow_and_roll_back();
  t.isolate(0);
  t.join_through(0, 1);
  t.run_for(10s);
  EXPECT_TRUE(t.get(0, "k", lin).is("UNAVAIL"));
  t.heal();
  EXPECT_TRUE(t.until([&] { return t.get(0, "k", lin).text == "new"; }, 5s));
}

}  // namespace
}  // namespace node::sim
