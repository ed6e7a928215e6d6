// Tests overload: requests that cannot be served in time are refused at once and cheaply, and background work
// yields to clients. To measure a real node under overload, use `bin/bench node --overload`.
#include <gtest/gtest.h>

#include "node/replica/background.h"
#include "node/wire/message.h"
#include "tests/node/sim/cluster.h"

namespace node::sim {
namespace {

// Drives one node's state machine directly, without the simulator. The node belongs to a two-node cluster whose other
// node never answers.
struct OverloadTest : testing::Test {
  size_t open_requests = 1000;
  Options options() {
    Options options;
    options.peers = {{"n1", "10.0.0.1:7000"}, {"n2", "10.0.0.2:7000"}};
    options.replicas = options.read_quorum = options.write_quorum = 1;
    options.max_open_requests = open_requests;
    options.debug_commands = true;
    return options;
  }
  std::unique_ptr<Node> node = std::make_unique<Node>(options());
  Instant now = 1s;
  uint64_t ticket = 0;
  ClientId client = 0;  // each request has a connection of its own

  void SetUp() override { step(Start{{1, 2}, {}}); }
  Effects step(Input input) { return node->step(now, WallTime{0}, std::move(input)); }
  // Sends a request. Returns the reply if the core answers at once, and "" otherwise.
  std::string ask(Words words, Instant arrived = Instant{0}) {
    for (const Effect& effect : step(ClientRequest{++client, ++ticket, std::move(words), 0, arrived})) {
      if (const auto* reply = std::get_if<Reply>(&effect)) return reply->resp;
    }
    return "";
  }
  // Returns a key whose only replica is the node `home`.
  std::string key_of(const std::string& home) {
    for (int i = 0;; ++i) {
      std::string key = "k" + std::to_string(i);
      if (ask({"WHERE", key}).find(home) < 12) return key;
    }
  }
};

// An overloaded node answers -BUSY at once, instead of timing out.
TEST_F(OverloadTest, ARequestThatWaitedTooLongInAStandingQueueIsBusyAndHasNoEffect) {
  const std::string key = key_of("n1");
  const auto busy = [&](Duration waited) {
    now += 1ms;
    const std::string text = "-BUSY requests wait for their turn for more than 50 ms\r\n";
    bool refused = false, stored = false;
    for (const Effect& effect : step(ClientRequest{++client, ++ticket, {"SET", key, "w"}, 0, now - waited})) {
      const auto* reply = std::get_if<Reply>(&effect);
      refused |= reply != nullptr && reply->resp == text;
      const auto* persist = std::get_if<Persist>(&effect);
      stored |= persist != nullptr && persist->table == Table::kRecords;
    }
    EXPECT_NE(refused, stored);
    return refused;
  };
  for (int i = 0; i < 101; ++i) EXPECT_FALSE(busy(300ms)) << "a pause makes a queue, which has not stood yet";
  EXPECT_TRUE(busy(60ms)) << "now it has";
  EXPECT_TRUE(busy(51ms));
  EXPECT_FALSE(busy(49ms)) << "this one need not wait much longer";
  EXPECT_EQ(ask({"PING"}, now - 10s), "+PONG\r\n") << "what costs nothing is answered";
  EXPECT_FALSE(busy(1ms)) << "one had its turn at once: there is no queue";
  EXPECT_FALSE(busy(60ms));
}

// A client pipelines MULTI, a command and EXEC. The command is refused with -BUSY before MULTI has even run. EXEC must
// still abort the transaction.
TEST_F(OverloadTest, ATransactionThatLostACommandIsNotCarriedOut) {
  open_requests = 1;
  node = std::make_unique<Node>(options());
  step(Start{{1, 2}, {}});
  const std::string key = key_of("n2");  // requests for this key are forwarded to n2, which never answers
  now += 10ms;
  step(PeerMessage{encode(Message{"n2", {}, Heartbeat{true}, 1})});
  std::string replies;
  const auto note = [&](const Effects& effects) {
    for (const Effect& effect : effects) {
      if (const auto* reply = std::get_if<Reply>(&effect)) replies += reply->resp.substr(0, reply->resp.find(' '));
    }
  };
  const auto send = [&](Words words) { note(step(ClientRequest{1000, ++ticket, std::move(words), 0, now})); };
  send({"SET", key, "v"});
  send({"MULTI"});
  send({"INCR", "first"});
  EXPECT_EQ(replies, "-BUSY");
  now += 2s;
  note(step(Alarm{}));  // SET has timed out
  send({"INCR", "second"});
  send({"EXEC"});
  EXPECT_EQ(replies, "-BUSY-TIMEOUT+OK\r\n+QUEUED\r\n-EXECABORT");
}

// A node limits its open requests, so its memory use is bounded.
TEST_F(OverloadTest, NoMoreRequestsAreOpenThanTheNodeHasRoomFor) {
  open_requests = 3;
  node = std::make_unique<Node>(options());
  step(Start{{1, 2}, {}});
  const std::string key = key_of("n2");  // requests for this key are forwarded to n2, which never answers
  now += 10ms;
  for (int i = 0; i < 3; ++i) {
    step(PeerMessage{encode(Message{"n2", {}, Heartbeat{true}, 1})});
    EXPECT_EQ(ask({"SET", key, "v"}), "");
  }
  EXPECT_EQ(ask({"SET", key, "v"}), "-BUSY 3 requests are open, and no more are taken\r\n");
  now += 2s;
  step(Alarm{});  // the open requests time out
  step(PeerMessage{encode(Message{"n2", {}, Heartbeat{true}, 1})});
  EXPECT_EQ(ask({"SET", key, "v"}), "");
}

TEST_F(OverloadTest, ARequestWhoseDeadlinePassedBeforeItsTurnIsNotCarriedOutForAnotherNode) {
  const std::string key = key_of("n1");
  Record delta;
  delta.put({Dot{Actor::incarnation(7, 7), 1}, PlainValue{"v", 0}});
  const auto persists = [&](Instant arrived) {
    const Packet packet =
        encode(Message{"n2", {Actor::incarnation(7, 7), 1}, WriteRequest{key, "", delta.encode(), 100}, 1});
    const Effects effects = step(PeerMessage{packet, arrived});
    return std::any_of(effects.begin(), effects.end(),
                       [](const Effect& effect) { return std::holds_alternative<Persist>(effect); });
  };
  EXPECT_FALSE(persists(now - 101ms));
  EXPECT_TRUE(persists(now - 99ms));
}

// ---- Background work

// Background work yields to clients, and speeds up again afterwards.
TEST(BackgroundTest, HalvesWhileOneRequestInAHundredIsSlowAndGrowsAgain) {
  Background background;
  Instant now{0};
  const auto windows = [&](int count, int slow_percent) {
    for (int i = 0; i < count; ++i) {
      for (int request = 0; request < 100; ++request) background.served(request < slow_percent ? 30ms : 1ms);
      now += Background::kWindow;
      background.may(now, 1);
    }
  };
  windows(3, 1);
  EXPECT_EQ(background.rate(), Background::kCeiling) << "one in a hundred is no more than one in a hundred";
  windows(1, 2);
  EXPECT_EQ(background.rate(), Background::kCeiling / 2);
  windows(20, 2);
  EXPECT_EQ(background.rate(), Background::kFloor);
  windows(20, 0);
  EXPECT_EQ(background.rate(), Background::kCeiling);
}

TEST(BackgroundTest, SpendsNoMoreThanItsRateAndSavesNothingUp) {
  Background background;
  size_t spent = 0;
  for (Instant now{0}; now < 1s; now += 1ms) {
    background.served(1s);  // a slow client request keeps the rate of background work at its minimum
    while (background.may(now, 10'000)) spent += 10'000;
  }
  const size_t before = spent;
  for (Instant now = 1s; now < 11s; now += 1ms) {
    background.served(1s);
    while (background.may(now, 10'000)) spent += 10'000;
  }
  EXPECT_NEAR(static_cast<double>(spent - before), 10.0 * Background::kFloor, 0.1 * 10 * Background::kFloor);
  const size_t then = spent;
  background.served(1s);
  while (background.may(100s, 10'000)) spent += 10'000;  // spends the budget saved during a long idle time
  EXPECT_LT(spent - then, Background::kFloor / 5);
}

TEST(BackgroundTest, SLOW_HintsTrickleWhileClientsWaitAndFlowWhenTheyDoNot) {
  Cluster t({.anti_entropy = false});
  std::string key = t.key_with_homes({0, 1, 2});
  t.isolate(0);
  t.let_suspect();
  const int kHints = 300;
  const std::string value(20'000, 'x');
  for (int i = 0; i < kHints; ++i) t.submit(1, {"SET", std::to_string(i) + "{" + key + "}", value});
  t.run_for(3s);
  const int keeper = t.hints(3).empty() ? 4 : 3;
  ASSERT_EQ(t.hints(keeper).size(), static_cast<size_t>(kHints));
  t.set_network({.shortest = 40ms, .longest = 41ms});  // every request is slow
  t.heal();
  const auto keep_asking = [&](Duration time) {
    for (const Instant end = t.now() + time; t.now() < end; t.run_for(10ms)) {
      for (int node = 0; node < t.size(); ++node) t.submit(node, {"GET", "other"});
    }
  };
  keep_asking(2s);
  EXPECT_LT(t.stat(keeper, "background_rate"), Background::kCeiling / 4);
  t.set_network({});
  keep_asking(4s);
  EXPECT_EQ(t.hint_count(), 0u);
  EXPECT_EQ(t.stat(keeper, "background_rate"), Background::kCeiling);
}

// With N=2 and W=1, a write stays open after it is acknowledged, until the second replica answers or the deadline
// passes. Such open writes must not make the node refuse new requests.
TEST_F(OverloadTest, RequestsThatOnlyWaitForStragglersGiveWay) {
  open_requests = 8;
  Options few = options();
  few.replicas = 2;
  few.hints = false;
  node = std::make_unique<Node>(few);
  SetUp();
  step(Persisted{1000});  // confirms the coming disk writes in advance, so that no SET waits for the disk
  for (int i = 0; i < 20; ++i) EXPECT_EQ(ask({"SET", "k" + std::to_string(i), "v"}), "+OK\r\n");
}

}  // namespace
}  // namespace node::sim
