// Tests how many extra hops a client needs when routing tables are outdated during membership changes.
#include <algorithm>

#include "tests/node/sim/changing.h"
#include "tests/node/sim/route_client.h"

namespace node::sim {
namespace {

// Reads the key like a client with an old table: follows redirections, and retries up to three times after -UNAVAIL.
// Returns the number of redirections.
int redirects(Changing& t, int node, const std::string& key) {
  int retries = 0;
  for (int count = 0; count < 10;) {
    const Answer answer = t.get(node, key, {"TABLE", "0"});
    if (answer.is("UNAVAIL") && retries < 3) {
      ++retries;
      t.run_for(100ms);
    } else if (answer.is("MOVED")) {
      ++count;
      node = std::stoi(answer.text.substr(answer.text.rfind('.') + 1)) - 1;
    } else {
      EXPECT_TRUE(answer.ok()) << answer << " from " << World::name(node);
      return count;
    }
  }
  return 10;
}

// A client with a table from before a join needs at most one extra hop.
TEST(OldTables, CostAClientOneHopAfterAJoin) {
  Changing t(with_spares(5, 1));
  const std::vector<std::string> keys = t.write_keys(100, 5);
  std::map<std::string, Nodes> cached;
  for (const std::string& key : keys) cached[key] = t.homes(key);
  t.join_through(5, 0);
  ASSERT_TRUE(t.until([&] { return t.status(5)["epoch"] == "4"; }, 20s));
  ASSERT_TRUE(t.calm());
  int moved = 0;
  for (const std::string& key : keys) {
    for (int home : cached[key]) {
      const int hops = redirects(t, home, key);
      EXPECT_LE(hops, 1) << key;
      moved += hops;
    }
  }
  EXPECT_GT(moved, 0);
}

// A client tries the nodes that ROUTE lists for a key, in order. The first node is
// dead. The second answers -STALE, because its routing table is older than the client's, and then fetches the newer
// table. The third serves the request.
TEST(OldTables, AreNoHindranceToAClientThatFollowsTheRoute) {
  auto setup = with_spares(5, 1);
  setup.mode = Mode::kSloppy;
  Changing t(setup);
  constexpr int kDead = 0, kStale = 1, kContact = 2;
  t.isolate(kStale);
  t.let_suspect();
  t.join_through(5, kContact);
  ASSERT_TRUE(t.until([&] { return t.stat(kContact, "epoch") == 4; }, 30s));
  // Find two keys. The preference list of `key` starts with the dead node, then the node with the old routing table.
  // That of `quiet` starts with a healthy node.
  std::string key, quiet;
  for (int i = 0; key.empty() || quiet.empty(); ++i) {
    ASSERT_LT(i, 10'000);
    const std::string candidate = "key" + std::to_string(i);
    const Nodes nodes = t.preference_list(candidate);
    if (nodes[0] == kDead && nodes[1] == kStale) key = candidate;
    if (nodes[0] == kContact) quiet = candidate;
  }
  t.crash(kDead);
  t.let_suspect();
  ASSERT_EQ(t.stat(kStale, "epoch"), 2u);

  RouteClient client(t, {kContact, 3});
  EXPECT_EQ(client.ask({"SET", key, "new"}), "OK");
  EXPECT_EQ(client.epoch(), 4u);
  ASSERT_EQ(client.attempts().size(), 3u);
  EXPECT_EQ(client.attempts()[0], (RouteClient::Attempt{kDead, "unreachable"}));
  EXPECT_EQ(client.attempts()[1], (RouteClient::Attempt{kStale, "STALE"}));
  EXPECT_EQ(client.attempts()[2].outcome, "answered");

  t.run_for(300ms);  // a node asks for a newer table at most once per heartbeat interval
  t.heal();
  EXPECT_EQ(client.ask({"GET", key}), "new");
  EXPECT_TRUE(t.await([&] { return t.stat(kStale, "epoch") == 4; }, 20ms)) << "at once, for the client's sake";

  // The client caches a route for ten seconds, unless an attempt fails.
  client.ask({"GET", quiet});
  const int asked = client.routes_asked();
  client.ask({"GET", quiet});
  EXPECT_EQ(client.routes_asked(), asked);
  t.run_for(RouteClient::kKept);
  client.ask({"GET", quiet});
  EXPECT_EQ(client.routes_asked(), asked + 1);
}

// Clients must not be redirected in a circle when routing tables contradict each other. Here
// one node has an old table, because it was cut off while one member joined and another left.
TEST(OldTables, ThatContradictEachOtherCostAClientNoMoreThanThreeRedirections) {
  int crossed = 0, most = 0;
  for (int away = 0; away < 5; ++away) {
    Changing t(with_spares(5, 1));
    const std::vector<std::string> keys = t.write_keys(100, 5);
    ASSERT_TRUE(t.settle());
    const int contact = (away + 1) % 5, leaves = (away + 2) % 5;
    t.isolate(away);
    t.let_suspect();
    t.join_through(5, contact);
    ASSERT_TRUE(t.until([&] { return t.stat(contact, "epoch") == 4; }, 30s));
    ASSERT_EQ(t.admin(contact, {"LEAVE", World::name(leaves)}), "OK");
    ASSERT_TRUE(t.until([&] { return t.stat(contact, "epoch") >= 5; }, 30s));
    t.run_for(2s);
    t.heal();
    for (const std::string& key : keys) {
      for (int node : {away, contact}) {
        crossed += t.stat(away, "epoch") < t.stat(contact, "epoch");
        const int count = redirects(t, node, key);
        most = std::max(most, count);
        EXPECT_LE(count, 3) << key << " through " << World::name(node) << ", " << World::name(away) << " was away";
      }
    }
    ASSERT_TRUE(t.calm());
  }
  EXPECT_GT(crossed, 0);
  EXPECT_GT(most, 0);
}

}  // namespace
}  // namespace node::sim
