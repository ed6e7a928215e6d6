// A node whose disk hangs or is slow holds up the others no more than a dead one.
#include "tests/node/sim/changing.h"

namespace node::sim {
namespace {

constexpr int kHangs = 0;

// Each sync takes 1 ms.
Setup with_steady_disks(int nodes, int spares, Mode mode = Mode::kStrict) {
  Setup setup = with_spares(nodes, spares);
  setup.mode = mode;
  setup.shortest_sync = setup.longest_sync = 1ms;
  return setup;
}

void make_sick(Cluster& t, int node, int sync_ms) {
  sync_ms == kHangs ? t.hold_disk(node) : t.slow_down_disk(node, sync_ms);
}

// Writes new keys through the first four nodes, one per `pause`. Returns how many writes fail.
int failed_writes(Cluster& t, Duration time, Duration pause) {
  std::vector<World::Ticket> writes;
  for (const Instant end = t.now() + time; t.now() < end; t.run_for(pause)) {
    const std::string key = "at" + std::to_string(t.now().count());
    writes.push_back(t.submit(static_cast<int>(writes.size() % 4), {"SET", key, "v"}));
  }
  t.run_for(1100ms);
  return static_cast<int>(std::ranges::count_if(writes, [&](auto write) { return !t.answered(write)->ok(); }));
}

bool has_member(Cluster& t, int node, const std::string& member) {
  return t.status(node)["members"].find(member) != std::string::npos;
}

TEST(SickNode, FailsNoWriteThroughOthersWhateverItsSpeed) {
  for (const int sync_ms : {200, 350, 480, 550, 700, 950, 3000}) {
    Cluster t(with_steady_disks(5, 0, sync_ms % 100 == 0 ? Mode::kSloppy : Mode::kStrict));
    make_sick(t, 4, sync_ms);
    failed_writes(t, 1s, 20ms);  // until it is noticed
    t.run_for(5s);               // no write reaches the slow disk, which must not count as a recovery
    EXPECT_EQ(failed_writes(t, 4s, 20ms), 0) << sync_ms << " ms";
    t.slow_down_disk(4, 1);
    EXPECT_TRUE(t.await([&] { return t.stat(4, "stalled") == 0; }, 1s)) << sync_ms << " ms";
  }
}

TEST(SickNode, StillGetsItsHintsWhileItIsSlow) {
  auto setup = with_steady_disks(5, 0, Mode::kSloppy);
  setup.anti_entropy = false;
  Cluster t(setup);
  make_sick(t, 4, 700);
  failed_writes(t, 3s, 10ms);
  t.run_for(8s);
  EXPECT_GT(t.stat(0, "hints_delivered"), 5u);
  EXPECT_EQ(t.hint_count(), 0u);
  EXPECT_EQ(t.stat(4, "stalled"), 1u);
}

TEST(SickNode, HoldsUpNoJoin) {
  for (const int sync_ms : {kHangs, 700, 5000}) {
    for (const int sick : {0, 3}) {  // the first member usually proposes the end of a change
      Changing t(with_steady_disks(5, 2));
      const std::vector<std::string> keys = t.write_keys(30, 5);
      make_sick(t, sick, sync_ms);
      t.join_through(5, 1);
      t.join_through(6, 2);
      ASSERT_TRUE(t.until([&] { return has_member(t, 6, "n6=member") && has_member(t, 6, "n7=member"); }, 6s))
          << World::name(sick) << " with " << sync_ms << " ms: " << t.status(1)["members"];
      for (const std::string& key : keys) EXPECT_EQ(t.get(6, key).text.substr(0, 5), "value");
    }
  }
}

TEST(SickNode, CanBeRemovedOrReplaced) {
  for (const int sync_ms : {kHangs, 700}) {
    for (const bool replaced : {false, true}) {
      Changing t(with_steady_disks(5, 1));
      const std::vector<std::string> keys = t.write_keys(30, 5);
      ASSERT_TRUE(t.admin(1, {"REMOVE", "n1"}).is("ERR")) << "it still works";
      make_sick(t, 0, sync_ms);
      failed_writes(t, 200ms, 20ms);
      if (replaced) t.join_through(5, 1, 0);
      if (!replaced) {
        ASSERT_EQ(t.admin(1, {"REMOVE", "n1"}), "OK");
      }
      ASSERT_TRUE(t.until([&] { return has_member(t, 1, "n1=left"); }, 5s)) << sync_ms << " ms";
      for (const std::string& key : keys) EXPECT_EQ(t.get(1, key).text.substr(0, 5), "value");
    }
  }
}

TEST(SickNode, AClusterOfOnlySuchNodesStillChangesAndRepairs) {
  auto setup = with_steady_disks(4, 0);
  setup.hints = false;
  Changing t(setup);
  t.isolate(2);
  t.let_suspect();
  const std::vector<std::string> keys = t.write_keys(10, 2);
  for (int node = 0; node < 4; ++node) make_sick(t, node, 700);
  t.heal();
  failed_writes(t, 1s, 50ms);
  EXPECT_TRUE(t.settle());
  t.admin(0, {"LEAVE", "n4"});
  EXPECT_TRUE(t.until([&] { return has_member(t, 0, "n4=left"); }, 60s));
  EXPECT_EQ(t.stat(0, "stalled"), 1u);
}

}  // namespace
}  // namespace node::sim
