// The transfer of data to new owners, and faults in the middle of it.
#include <algorithm>
#include <set>

#include "tests/node/sim/changing.h"

namespace node::sim {
namespace {

// ---- Faults during a transfer. The transfer is slowed down to leave time for the faults.

Setup slowly(int nodes, int spares, uint64_t seed = 1) {
  auto setup = with_spares(nodes, spares, seed);
  setup.transfer_bytes_per_second = 100'000;
  return setup;
}

std::vector<std::string> write_big_values(Changing& t, int count, int nodes) {
  std::vector<std::string> keys;
  for (int i = 0; i < count; ++i) {
    keys.push_back("key" + std::to_string(i));
    EXPECT_EQ(t.set(i % nodes, keys.back(), std::string(2000, 'x') + std::to_string(i)), "OK");
  }
  return keys;
}

bool half_way(Changing& t, int joiner) {
  return t.until([&] { return t.status(joiner)["epoch"] == "3" && t.stat(joiner, "fetched") > 0; }, 10s);
}

// The new owner is killed during the transfer.
TEST(Transfer, GoesOnWhereItWasAfterTheNewOwnerWasKilled) {
  Changing t(slowly(5, 1));
  const std::vector<std::string> keys = write_big_values(t, 150, 5);
  t.join_through(5, 0);
  ASSERT_TRUE(half_way(t, 5));
  t.crash(5);
  t.run_for(3s);
  EXPECT_EQ(t.status(0)["epoch"], "3");  // the change is still in progress
  t.start(5);
  const size_t kept = t.records(5).size();
  EXPECT_GT(kept, 0u);
  ASSERT_TRUE(t.until([&] { return t.status(5)["epoch"] == "4"; }, 60s));
  ASSERT_TRUE(t.calm());
  t.expect_placed(keys);
  EXPECT_EQ(t.stat(5, "fetched") + kept, t.records(5).size());  // no record was fetched twice
}

// An old owner is killed or cut off during the transfer.
TEST(Transfer, GoesOnWithOtherOwnersWhenOneIsKilledOrCutOff) {
  for (bool killed : {true, false}) {
    Changing t(slowly(5, 1));
    const std::vector<std::string> keys = write_big_values(t, 150, 5);
    ASSERT_TRUE(t.settle());
    t.join_through(5, 0);
    ASSERT_TRUE(half_way(t, 5));
    killed ? t.crash(1) : t.isolate(1);
    ASSERT_TRUE(t.until([&] { return t.status(5)["epoch"] == "4"; }, 60s));
    for (const std::string& key : keys) EXPECT_TRUE(t.get(0, key).ok()) << key;
    killed ? t.restart(1) : t.heal();
    ASSERT_TRUE(t.calm());
    t.expect_placed(keys);
  }
}

// A node that dies while joining never becomes an owner.
TEST(Transfer, ANodeThatDiesWhileItJoinsNeverBecomesAnOwnerAndIsTakenBackByCommand) {
  Changing t(slowly(4, 1));
  const std::vector<std::string> keys = write_big_values(t, 100, 4);
  t.join_through(4, 0);
  ASSERT_TRUE(half_way(t, 4));
  t.crash(4);
  t.run_for(10s);
  EXPECT_EQ(t.status(0)["change"], "n5 joins");
  EXPECT_EQ(t.admin(1, {"REMOVE", "n5"}), "OK");
  ASSERT_TRUE(t.calm());
  EXPECT_EQ(t.status(0)["members"], "n1=member,n2=member,n3=member,n4=member,n5=left");
  t.expect_placed(keys);
}

TEST(Transfer, AMemberThatDiesForGoodMeanwhileIsRemovedInTheSameChange) {
  Changing t(slowly(5, 1));
  const std::vector<std::string> keys = write_big_values(t, 150, 5);
  ASSERT_TRUE(t.settle());
  EXPECT_EQ(t.admin(0, {"LEAVE", "n5"}), "OK");
  t.run_for(200ms);
  t.crash(2);
  t.let_suspect();
  EXPECT_EQ(t.admin(0, {"REMOVE", "n3"}), "OK");
  ASSERT_TRUE(t.calm(120s));
  EXPECT_EQ(t.status(0)["members"], "n1=member,n2=member,n3=left,n4=member,n5=left");
  t.expect_placed(keys);
}

// The transfer completes although one old owner is down.
TEST(Transfer, CompletesWithOneNodeDownAndThatOneCatchesUpLater) {
  Changing t(with_spares(5, 1));
  const std::vector<std::string> keys = t.write_keys(200, 5);
  t.crash(3);
  t.let_suspect();
  t.join_through(5, 0);
  ASSERT_TRUE(t.until([&] { return t.status(5)["epoch"] == "4"; }, 20s));
  for (size_t i = 0; i < keys.size(); ++i) EXPECT_EQ(t.get(5, keys[i]), "value" + std::to_string(i));
  t.restart(3);
  ASSERT_TRUE(t.calm());
  t.expect_placed(keys);
}

// No request fails, and only the newcomer gets data.
TEST(Transfer, DuringAJoinNoRequestFailsAndOnlyTheNewcomerFetches) {
  Changing t(slowly(5, 1));
  write_big_values(t, 200, 5);
  t.join_through(5, 2);
  int requests = 0;
  for (bool done = false; !done; ++requests) {
    const std::string key = "key" + std::to_string(requests % 200);
    const std::string value = "new" + std::to_string(requests);
    ASSERT_EQ(t.set(requests % 5, key, value), "OK") << requests;
    ASSERT_EQ(t.get((requests + 1) % 5, key), value) << requests;
    done = t.status(5)["epoch"] == "4" && t.status(0)["epoch"] == "4";
    ASSERT_LT(requests, 100'000);
  }
  EXPECT_GT(requests, 100);
  ASSERT_TRUE(t.calm());
  for (int node = 0; node < 5; ++node) EXPECT_EQ(t.stat(node, "fetched"), 0u) << node;
}

// A node deletes a range that it no longer owns only after all new owners have confirmed that
// they hold the range. Here a partition keeps one new owner from confirming.
TEST(Transfer, AFormerOwnerKeepsWhatItHoldsUntilAllTheNewOnesHaveIt) {
  constexpr int kFormer = 0, kMute = 1;
  Changing t(with_spares(5, 1));
  const std::vector<std::string> keys = t.write_keys(300, 5);
  ASSERT_TRUE(t.settle());
  const auto owns = [&](int node, const std::string& key) {
    const Nodes homes = t.homes(key);
    return std::find(homes.begin(), homes.end(), node) != homes.end();
  };
  std::set<std::string> lost;
  for (const std::string& key : keys) {
    if (owns(kFormer, key)) lost.insert(key);
  }
  t.partition({kFormer}, {kMute});
  t.let_suspect();
  t.join_through(5, 2);
  ASSERT_TRUE(t.until([&] { return t.status(kFormer)["epoch"] == "4"; }, 30s));
  std::erase_if(lost, [&](const std::string& key) { return owns(kFormer, key); });
  t.run_for(10s);
  int kept = 0, dropped = 0;
  for (const std::string& key : lost) {
    EXPECT_EQ(t.held(kFormer, key).versions.empty(), !owns(kMute, key)) << key;
    ++(owns(kMute, key) ? kept : dropped);
  }
  EXPECT_GT(kept, 5);
  EXPECT_GT(dropped, 5);
  t.heal();
  ASSERT_TRUE(t.calm());
  t.expect_placed(keys);
}

// A membership change rehashes no records. Each node hashes only the records that it
// receives.
TEST(Transfer, NoRecordIsHashedAgainWhenANodeJoinsAndWhenOneLeaves) {
  Changing t(with_spares(5, 1));
  const std::vector<std::string> keys = t.write_keys(300, 5);
  ASSERT_TRUE(t.calm());
  struct Look {
    uint64_t hashed;
    std::set<std::string> keys;
  };
  const auto look = [&] {
    std::vector<Look> nodes;
    for (int node = 0; node < 6; ++node) {
      nodes.push_back({t.running(node) ? t.stat(node, "records_hashed") : 0, {}});
      if (!t.running(node)) continue;
      for (const Held& held : t.records(node)) nodes.back().keys.insert(held.key);
    }
    return nodes;
  };
  const auto expect_only_news_hashed = [&](const std::vector<Look>& before, const std::vector<Look>& after) {
    uint64_t moved = 0;
    for (size_t node = 0; node < 6; ++node) {
      const auto news = static_cast<uint64_t>(
          std::count_if(after[node].keys.begin(), after[node].keys.end(),
                        [&](const std::string& key) { return before[node].keys.count(key) == 0; }));
      EXPECT_EQ(after[node].hashed - before[node].hashed, news) << World::name(static_cast<int>(node));
      moved += news;
    }
    EXPECT_GT(moved, 50u);
  };
  const std::vector<Look> at_first = look();
  t.join_through(5, 0);
  ASSERT_TRUE(t.until([&] { return t.status(5)["epoch"] == "4"; }, 20s));
  ASSERT_TRUE(t.calm());
  const std::vector<Look> joined = look();
  expect_only_news_hashed(at_first, joined);
  EXPECT_EQ(joined[0].hashed, at_first[0].hashed) << "n1 got nothing";
  ASSERT_EQ(t.admin(1, {"LEAVE"}), "OK");
  ASSERT_TRUE(t.until([&] { return t.status(1)["members"].find("n2=left") != std::string::npos; }, 20s));
  ASSERT_TRUE(t.calm());
  expect_only_news_hashed(joined, look());
}

TEST(NewOwner, GetsItsDataOverLinksWithARoundTripOfASecond) {
  Changing t(with_spares(4, 1));
  const auto keys = t.write_keys(50, 4);
  for (const Duration latency : {200ms, 400ms, 500ms}) {  // a sudden rise would look like an outage
    t.set_network({.shortest = latency, .longest = latency});
    t.run_for(1s);
  }
  t.join_through(4, 0);
  ASSERT_TRUE(t.until([&] { return t.status(0)["members"].find("n5=member") != std::string::npos; }, 90s));
  t.set_network({});
  ASSERT_TRUE(t.calm());
  t.expect_placed(keys);
}

void lose_the_disk_of_a_new_owner(bool crash_as_a_member) {
  auto setup = with_spares(4, 1);
  setup.hints = setup.anti_entropy = false;
  Changing t(setup);
  const auto keys = t.write_keys(50, 4);
  const auto is = [&t](const char* state) { return t.status(4)["members"].find(state) != std::string::npos; };
  t.join_through(4, 0);
  ASSERT_TRUE(t.await([&] { return is("n5=joining"); }, 5s));
  t.run_for(50ms);
  for (int node = 0; node < 4; ++node) t.hold_disk(node);  // delays the vote that completes the join
  t.run_for(3s);
  t.crash(4);
  t.lose_disk(4);
  t.start(4);
  ASSERT_TRUE(t.await([&] { return is("n5=joining"); }, 1s));
  for (int node = 0; node < 4; ++node) t.release_disk(node);
  ASSERT_TRUE(t.await([&] { return is("n5=member"); }, 5s));
  if (crash_as_a_member) {
    t.crash(4);
    t.start(4);
  }
  EXPECT_FALSE(t.recovered(4));
  t.await_recovery();
  ASSERT_TRUE(t.calm());
  t.expect_placed(keys);
}

TEST(NewOwner, ThatLosesItsDiskAfterItWasDoneFillsItAgain) { lose_the_disk_of_a_new_owner(false); }
TEST(NewOwner, KnowsThatItMustFillItsDiskAsSoonAsTheTableIsStored) { lose_the_disk_of_a_new_owner(true); }

}  // namespace
}  // namespace node::sim
