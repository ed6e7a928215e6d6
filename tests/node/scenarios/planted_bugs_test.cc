// Each function in this file checks one guarantee. The function must return true for the correct node, and false for a
// node with the matching planted (deliberate) bug.
#include <algorithm>

#include "tests/node/sim/cluster.h"

namespace node::sim {
namespace {

using Values = std::vector<std::string>;

// A strict read sees an acknowledged strict write, even after the write's coordinator has crashed.
bool acknowledged_is_read(Bug bug) {
  Cluster t({.mode = Mode::kStrict, .bug = bug});
  std::string key = t.key_with_homes({0, 1, 2});
  t.set(1, key, "old", {"W", "3"});
  t.isolate(0);
  std::string promised = t.set(0, key, "new").ok() ? "new" : "old";
  t.crash(0);
  t.heal();
  t.let_suspect();
  return t.get(1, key) == promised;
}

// A strict DEL removes an acknowledged value, also if its coordinator has missed that.
bool a_stale_node_deletes_too(Bug bug) {
  Cluster t({.mode = Mode::kStrict, .hints = false, .anti_entropy = false, .bug = bug});
  std::string key = t.key_with_homes({0, 1, 2});
  t.isolate(0);
  t.let_suspect();
  EXPECT_EQ(t.set(1, key, "v"), "OK");
  t.heal();
  t.let_suspect();
  const bool has_found = t.del(0, key) == 1;
  return has_found && !(t.get(1, key, {"R", "3"}) == "v");
}

void pass_hours(Cluster& t, int hours) {
  t.run_for(10s);  // long enough for tombstone cleanup to scan all slots
  for (int node = 0; node < 5; ++node) t.pause(node);
  t.run_for(std::chrono::hours(hours));
  for (int node = 0; node < 5; ++node) t.resume(node);
  t.run_for(10s);
}

// A key stays deleted, however long one of its replicas is away.
bool tombstones_outlast_an_outage(Bug bug) {
  Cluster t({.hints = false, .bug = bug});
  std::string key = t.key_with_homes({0, 1, 2});
  EXPECT_EQ(t.set(0, key, "v", {"W", "3"}), "OK");
  t.isolate(2);
  t.let_suspect();
  EXPECT_EQ(t.del(0, key), 1);
  pass_hours(t, 2);
  t.heal();
  t.run_for(5s);
  return t.held(2, key).siblings == 0;
}

// A write that only fallbacks hold reaches its replicas, however long those are away.
bool hints_outlast_an_outage(Bug bug) {
  Cluster t({.bug = bug});
  std::string key = t.key_with_homes({0, 1, 2});
  t.partition({0, 1, 2}, {3, 4});
  t.let_suspect();
  EXPECT_EQ(t.set(3, key, "v"), "OK");
  pass_hours(t, 4);
  t.heal();
  EXPECT_TRUE(t.settle());
  return t.get(0, key) == "v";
}

// Read repair never replaces a newer value with an older one.
bool reading_keeps_the_newest(Bug bug) {
  Cluster t({.hints = false, .anti_entropy = false, .bug = bug});
  std::string key = t.key_with_homes({0, 1, 2});
  t.set(0, key, "old", {"W", "3"});
  t.isolate(0);
  t.let_suspect();
  EXPECT_EQ(t.set(1, key, "new"), "OK");
  t.heal();
  t.let_suspect();
  EXPECT_EQ(t.get(0, key, {"R", "3"}), "new");  // n1's own copy answers first, with the old value
  t.run_for(1s);
  return t.get(1, key, {"R", "3"}) == "new";
}

// A replica that missed a write catches up, even without reads and hints.
bool cold_replicas_catch_up(Bug bug) {
  Cluster t({.hints = false, .bug = bug});
  std::string key = t.key_with_homes({0, 1, 2});
  t.isolate(0);
  t.let_suspect();
  EXPECT_EQ(t.set(1, key, "v"), "OK");
  t.heal();
  t.run_for(30s);
  return t.homes_equal(key);
}

bool retries_count_once(Bug bug) {
  Cluster t({.bug = bug});
  EXPECT_TRUE(t.add_as(0, "n", 5, {"ann", 1}, 5, 0).ok());
  EXPECT_TRUE(t.add_as(1, "n", 5, {"ann", 1}, 5, 0).ok());
  EXPECT_TRUE(t.settle());
  return t.count(2, "n") == 5;
}

// A write that only fallback nodes have stored survives when those nodes are killed and restarted.
bool hints_survive(Bug bug) {
  Cluster t({.bug = bug});
  std::string key = t.key_with_homes({0, 1, 2});
  t.partition({0, 1, 2}, {3, 4});
  t.let_suspect();
  EXPECT_EQ(t.set(3, key, "v"), "OK");
  for (int fallback : {3, 4}) {
    t.crash(fallback);
    t.restart(fallback);
  }
  t.heal();
  EXPECT_TRUE(t.settle());
  return t.get(0, key) == "v";
}

bool acknowledged_is_on_disk(Bug bug) {
  Cluster t({.bug = bug});
  EXPECT_EQ(t.set(0, "k", "v", {"W", "3"}), "OK");
  t.crash_all();
  t.restart_all();
  return t.get(1, "k") == "v";
}

bool a_lost_disk_loses_no_write(Bug bug) {
  Cluster t({.anti_entropy = false, .bug = bug});  // so that the wiped node writes before it gets its old versions back
  std::string key = t.key_with_homes({0, 1, 2});
  EXPECT_TRUE(t.vput(0, key, "before", "", {"W", "3"}).ok());
  t.crash(0);
  t.lose_disk(0);
  t.restart(0);
  EXPECT_TRUE(t.vput(0, key, "after", "", {"W", "3"}).ok());
  return t.vget(1, key, {"R", "3"}).values == Values{"after", "before"};
}

// A paused node answers a request that n1 sent before restarting. That late answer must not count for a request that n1
// sent after the restart.
bool late_answers_do_not_count(Bug bug) {
  Cluster t({.bug = bug});
  std::string asked = t.key_with_homes({0, 1, 2});
  std::string asked_before = t.key_with_homes({1, 0, 2});
  EXPECT_EQ(t.set(1, asked, "own", {"W", "3"}), "OK");
  EXPECT_EQ(t.set(2, asked_before, "of another key", {"W", "3"}), "OK");
  t.await_recovery();
  for (const std::string& key : {asked_before, asked}) {
    t.crash(0);
    t.restart(0);
    t.pause(1);
    t.submit(0, {"GET", key, "MODE", "strict"});
    t.run_for(20ms);
  }
  t.resume(1);
  t.run_for(1s);
  return t.get(2, asked, {"R", "3"}) == "own";
}

// A value that was read must survive, even if all disks stall and all nodes are killed.
bool what_was_read_is_on_disk(Bug bug) {
  Cluster t({.bug = bug});
  std::string key = t.key_with_homes({0, 1, 2});
  EXPECT_EQ(t.set(0, key, "old", {"W", "3"}), "OK");
  t.hold_disk(0);
  t.submit(0, {"SET", key, "new"});
  t.run_for(10ms);
  const std::string seen = t.get(0, key, {"R", "1"}).text;
  t.crash_all();
  t.restart_all();
  return t.get(0, key, {"R", "3"}) == seen;
}

bool hints_reach_their_home(Bug bug) {
  Cluster t({.replicas = 1, .read_quorum = 1, .write_quorum = 1, .bug = bug});
  std::string key = t.key_with_homes({2});
  t.isolate(2);
  t.let_suspect();
  EXPECT_EQ(t.set(0, key, "v"), "OK");
  t.heal();
  t.run_for(3s);
  return t.held(2, key).siblings == 1;
}

// A replica that missed a deletion gets the deletion from another replica.
bool deleted_stays_deleted(Bug bug) {
  Cluster t({.hints = false, .bug = bug});
  std::string key = t.key_with_homes({0, 1, 2});
  EXPECT_EQ(t.set(0, key, "v", {"W", "3"}), "OK");
  t.isolate(2);
  t.let_suspect();
  EXPECT_EQ(t.del(0, key), 1);
  t.run_for(10s);  // long enough for tombstone cleanup to scan all slots
  t.heal();
  t.run_for(5s);
  return t.held(0, key).siblings == 0;
}

bool replicas_compare_all_slots(Bug bug) {
  Cluster t({.nodes = 3, .hints = false, .bug = bug});
  t.isolate(0);
  t.let_suspect();
  constexpr int kKeys = 20;
  for (int i = 0; i < kKeys; ++i) EXPECT_EQ(t.set(1, "k" + std::to_string(i), "v"), "OK");
  t.heal();
  t.run_for(30s);
  return t.differences().empty();
}

// A write supersedes the write that it was built on, whatever the clocks say.
bool clocks_decide_nothing(Bug bug) {
  Cluster t({.bug = bug});
  std::string key = t.key_with_homes({0, 1, 2});
  EXPECT_TRUE(t.vput(1, key, "before", "", {"W", "3"}).ok());
  t.set_wall_skew(0, -60s);
  EXPECT_TRUE(t.vput(0, key, "after", t.vget(0, key).context, {"W", "3"}).ok());
  return t.vget(1, key, {"R", "3"}).values == Values{"after"};
}

Setup where_nothing_repairs(Bug bug, int spares) {
  Setup setup;
  setup.mode = Mode::kStrict;
  setup.hints = setup.anti_entropy = false;
  setup.transfer_bytes_per_second = 100'000;
  setup.spares = spares;
  setup.bug = bug;
  return setup;
}

// An acknowledged write must stay on W replicas during membership changes. Here two nodes join, and replace both of the
// replicas that stored the write.
bool two_joins_lose_nothing(Bug bug) {
  Cluster t(where_nothing_repairs(bug, 2));
  t.isolate(0);
  t.let_suspect();
  std::vector<std::string> keys;
  for (int i = 0; i < 100; ++i) {
    keys.push_back("key" + std::to_string(i));
    EXPECT_EQ(t.set(1 + i % 4, keys.back(), std::string(2000, 'v')), "OK");
  }
  t.run_for(2s);  // lets pending writes time out, so that none reaches the isolated node after the heal
  t.heal();
  t.join_through(5, 1);
  t.join_through(6, 1);
  EXPECT_TRUE(t.await([&] { return t.stat(1, "epoch") == 6 && t.stat(1, "slots_to_drop") == 0; }, 30s));
  t.run_for(2s);
  return std::all_of(keys.begin(), keys.end(), [&](const std::string& key) {
    const Nodes homes = t.homes(key);
    return std::count_if(homes.begin(), homes.end(), [&](int home) { return !t.held(home, key).versions.empty(); }) >=
           2;
  });
}

// A node misses a change of a key's owners because it is cut off. The node then coordinates a write of the key with its
// old routing table. A strict read through the other nodes must see the write.
bool stale_tables_are_refused(Bug bug) {
  Cluster t(where_nothing_repairs(bug, 1));
  std::map<std::string, Nodes> before;
  for (int i = 0; i < 300; ++i) before["key" + std::to_string(i)] = t.homes("key" + std::to_string(i));
  t.isolate(4);
  t.let_suspect();
  t.join_through(5, 0);
  EXPECT_TRUE(t.await([&] { return t.stat(0, "epoch") == 4; }, 30s));
  t.heal();
  t.let_meet();
  const auto contains = [](const Nodes& nodes, int node) {
    return std::find(nodes.begin(), nodes.end(), node) != nodes.end();
  };
  for (const auto& [key, old_homes] : before) {
    const Nodes homes = t.homes(key);
    if (!contains(old_homes, 4) || !contains(homes, 4) || !contains(homes, 5)) continue;
    for (int stays : homes) {
      if (stays != 4 && stays != 5) t.partition({4}, {stays});
    }
    if (!t.set(4, key, "new").ok()) return false;
    t.heal();
    t.isolate(4);
    const int reader = contains(homes, 0) ? 1 : 0;
    return t.get(reader, key) == "new";
  }
  ADD_FAILURE() << "no key whose owners changed in the way that the scenario needs";
  return false;
}

// If a client pipelines the addition of an item and then its removal, the two requests take effect in that order.
bool requests_take_their_turns(Bug bug) {
  Cluster t({.bug = bug});
  constexpr ClientId kClient = 7;
  t.submit(0, {"SADD", "likes", "ann"}, kClient);
  t.submit(0, {"SREM", "likes", "ann"}, kClient);
  t.run_for(1s);
  return t.call(0, {"SMEMBERS", "likes"}).texts().empty();
}

// Two hints on one node count only once towards W, because they would be lost together.
bool hints_of_one_node_count_once(Bug bug) {
  Cluster t({.bug = bug});
  const std::string key = t.key_with_homes({0, 1, 2});
  t.partition({0, 1, 2}, {3, 4});
  t.let_suspect();
  t.hold_disk(4);
  const bool acknowledged = t.set(3, key, "v").ok();
  t.release_disk(4);
  return !acknowledged;
}

// A forwarded increment counts only once, even if the replica that executed it dies and its answer is lost.
bool an_increment_counts_once(Bug bug) {
  Cluster t({.bug = bug});
  const std::string key = t.key_with_homes({0, 1, 2});
  t.cut(0, 4);
  const auto ticket = t.submit(4, {"INCR", key});
  t.run_for(50ms);
  t.heal();
  t.crash(0);
  EXPECT_TRUE(t.await([&] { return t.answered(ticket) != nullptr; }, 10s));
  t.restart(0);
  EXPECT_TRUE(t.settle());
  return t.count(2, key) == 1;
}

// Anti-entropy repairs two counters that share a slot and have identical records. Their hashes must not cancel out in
// the slot's digest.
bool equal_records_are_compared(Bug bug) {
  Cluster t({.hints = false, .bug = bug});
  const std::string key = t.key_with_homes({0, 1, 2});
  const std::string one = "{" + key + "}one", two = "{" + key + "}two";
  t.isolate(0);
  t.let_suspect();
  t.add(1, one, 1);
  t.add(1, two, 1);
  t.heal();
  t.run_for(30s);
  return t.homes_equal(one) && t.homes_equal(two);
}

// Two writes to one key both survive, even if the second is made while the first still waits for the disk.
bool writes_build_on_each_other(Bug bug) {
  Cluster t({.bug = bug});
  const std::string key = t.key_with_homes({0, 1, 2});
  t.hold_disk(0);
  t.submit(0, {"VPUT", key, "one"}, 1);
  t.submit(0, {"VPUT", key, "two"}, 2);
  t.run_for(10ms);
  t.release_disk(0);
  EXPECT_TRUE(t.settle());
  return t.vget(1, key).values == Values{"one", "two"};
}

// A write is stored on two of its three replicas. One of the two is then restored from an older disk image. A strict
// read that reaches only the restored replica and the third one must return the write or fail.
bool old_disks_are_noticed(Bug bug) {
  Cluster t({.hints = false, .anti_entropy = false, .bug = bug});
  const std::string key = t.key_with_homes({0, 1, 2});
  t.copy_disk(0);
  t.isolate(2);
  EXPECT_EQ(t.set(0, key, "v", kStrict), "OK");
  t.run_for(1500ms);
  t.heal();
  t.let_meet();
  t.crash(0);
  t.put_back_disk(0);
  t.isolate(1);
  t.restart(0);
  t.let_suspect();
  return !t.get(3, key, kStrict).null();
}

// A node is killed before it syncs a write. If the node still finds that write after restarting, it must not lose the
// write in a later crash.
bool what_a_restart_finds_stays(Bug bug) {
  for (uint64_t seed = 1; seed <= 8; ++seed) {
    Cluster t({.nodes = 3,
               .seed = seed,
               .hints = false,
               .anti_entropy = false,
               .bug = bug,
               .shortest_sync = 50ms,
               .longest_sync = 60ms});
    t.submit(0, {"SET", "k", "v"});
    t.run_for(20ms);
    t.crash_all();
    t.restart_all();
    Nodes found;
    for (int node = 0; node < 3; ++node) {
      if (t.held(node, "k").siblings > 0) found.push_back(node);
    }
    t.crash_all();
    t.restart_all();
    for (const int node : found) {
      if (t.held(node, "k").siblings == 0) return false;
    }
  }
  return true;
}

std::string name_of(Bug wanted) {
  for (const BugName& bug : all_bugs()) {
    if (bug.bug == wanted) return std::string(bug.name);
  }
  return "none";
}

struct Shown {
  Bug bug;
  bool (*promise)(Bug);
};

void PrintTo(const Shown& shown, std::ostream* out) { *out << name_of(shown.bug); }

class PlantedBugs : public testing::TestWithParam<Shown> {};

// Every planted bug is detected.
TEST_P(PlantedBugs, ThePromiseIsKeptByTheCleanNodeAndBrokenByTheBug) {
  EXPECT_TRUE(GetParam().promise(Bug::kNone));
  EXPECT_FALSE(GetParam().promise(GetParam().bug));
}

const std::vector<Shown> kShown = {
    {Bug::kAcknowledgeEarly, acknowledged_is_read},
    {Bug::kRepairWithFirstReply, reading_keeps_the_newest},
    {Bug::kNoAntiEntropy, cold_replicas_catch_up},
    {Bug::kDoubleIncrement, retries_count_once},
    {Bug::kForgetHints, hints_survive},
    {Bug::kPersistLate, acknowledged_is_on_disk},
    {Bug::kReuseActor, a_lost_disk_loses_no_write},
    {Bug::kReuseRequestIds, late_answers_do_not_count},
    {Bug::kShowEarly, what_was_read_is_on_disk},
    {Bug::kMisdeliverHints, hints_reach_their_home},
    {Bug::kReapEarly, deleted_stays_deleted},
    {Bug::kSkipRange, replicas_compare_all_slots},
    {Bug::kClockDecides, clocks_decide_nothing},
    {Bug::kStaleTable, stale_tables_are_refused},
    {Bug::kJoinLosesRange, two_joins_lose_nothing},
    {Bug::kBeginEarly, requests_take_their_turns},
    {Bug::kCountCopies, hints_of_one_node_count_once},
    {Bug::kRepeatIncrement, an_increment_counts_once},
    {Bug::kDigestsCancel, equal_records_are_compared},
    {Bug::kBuildOnDisk, writes_build_on_each_other},
    {Bug::kTrustOldDisk, old_disks_are_noticed},
    {Bug::kDeleteAlone, a_stale_node_deletes_too},
    {Bug::kExpireTombstones, tombstones_outlast_an_outage},
    {Bug::kExpireHints, hints_outlast_an_outage},
    {Bug::kServeUnsynced, what_a_restart_finds_stays},
};

std::string test_name(const testing::TestParamInfo<Shown>& info) {
  std::string name = name_of(info.param.bug);
  std::replace(name.begin(), name.end(), '-', '_');
  return name;
}

INSTANTIATE_TEST_SUITE_P(Each, PlantedBugs, testing::ValuesIn(kShown), test_name);

// The bugs of the Redis storage are tested in tests/harness/dynamo/simulation/redis_host_test.cc.
TEST(PlantedBugsTable, EveryBugHasAScenarioThatShowsIt) {
  const auto of_core = [](const BugName& bug) { return !needs_redis(bug.bug) && !needs_real_files(bug.bug); };
  EXPECT_EQ(std::ssize(kShown), std::count_if(all_bugs().begin(), all_bugs().end(), of_core));
}

}  // namespace
}  // namespace node::sim
