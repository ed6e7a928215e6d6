// Tests admission control: how long admitted requests wait, and how much it costs to refuse the others. To
// measure a real node under overload, use `bin/bench node --overload`.
#include "node/runtime/admission_control.h"

#include <gtest/gtest.h>
#include <sys/socket.h>

#include <algorithm>
#include <deque>
#include <vector>

#include "node/runtime/connection.h"
#include "node/wire/resp.h"
#include "tests/node/runtime/client.h"

namespace node {
namespace {

using namespace std::chrono_literals;

constexpr Duration kLimit = 50ms;

// A model of a queue behind admission control, in virtual time. Every 5 ms it serves as many requests as its capacity
// allows, and then new requests arrive.
struct Queue {
  explicit Queue(double capacity) : capacity_per_ms(capacity / 1000) {}

  void run(Duration time, double rate) {
    for (const Instant end = now + time; now < end;) {
      now += kTurn;
      const double ms = std::chrono::duration<double, std::milli>(kTurn).count();
      due += rate / 1000 * ms;
      if (paused) continue;
      budget = std::min(budget, 0.0) + capacity_per_ms * ms;
      // The core refuses requests that have waited too long. Such a refusal costs almost nothing.
      for (; !waiting.empty() && now - waiting.front() > kLimit && !admission.admits(waiting.size());
           waiting.pop_front()) {
        ++refused;
      }
      size_t served = 0;
      for (; budget >= 1 && !waiting.empty(); waiting.pop_front(), budget -= 1, ++served) {
        waits.push_back(now - waiting.front());
      }
      admission.turned(now, served, waiting.size(), waiting.empty() ? now : waiting.front());
      for (; due >= 1; due -= 1) {
        const bool admitted = admission.admits(waiting.size());
        if (admitted) waiting.push_back(now);
        if (!admitted) admission.count_refused();
        refused += admitted ? 0 : 1;
      }
    }
  }
  void forget() {
    waits.clear();
    refused = 0;
  }
  Duration longest() const { return waits.empty() ? Duration{0} : *std::max_element(waits.begin(), waits.end()); }

  static constexpr Duration kTurn = 5ms;
  AdmissionControl admission{kLimit};
  double capacity_per_ms;
  bool paused = false;  // the process is paused
  std::deque<Instant> waiting;
  std::vector<Duration> waits;
  size_t refused = 0;
  Instant now = 1s;
  double budget = 0;
  double due = 0;
};

TEST(Admission, HoweverMuchIsAskedForWhoIsLetInHasItsTurnInTimeAndTheNodeIsNeverIdle) {
  for (const double times : {1.5, 3.0, 10.0, 100.0}) {
    Queue queue(20'000);
    queue.run(1s, 20'000 * times);  // works off the queue that built up before overload was detected
    queue.forget();
    queue.run(10s, 20'000 * times);
    EXPECT_LT(queue.longest(), kLimit) << times;
    EXPECT_GT(queue.waits.size(), 10 * 20'000 * 0.99) << times;
    EXPECT_GT(queue.refused, 10 * 20'000 * (times - 1) * 0.95) << times;
  }
}

TEST(Admission, ItsMeasureIsTheNodesPaceWhichMayChange) {
  Queue queue(20'000);
  queue.run(2s, 60'000);
  for (const double capacity : {5'000.0, 40'000.0, 1'000.0, 20'000.0}) {
    queue.capacity_per_ms = capacity / 1000;
    queue.run(1s, 120'000);
    queue.forget();
    queue.run(2s, 120'000);
    EXPECT_LT(queue.longest(), kLimit) << capacity;
    EXPECT_GT(queue.waits.size(), 2 * capacity * 0.95) << capacity;
  }
}

TEST(Admission, NobodyIsRefusedForAPauseABurstOrWhatTheNodeCanDo) {
  Queue queue(20'000);
  queue.run(2s, 19'000);
  queue.paused = true;
  queue.run(300ms, 2'000);
  queue.paused = false;
  queue.run(1s, 2'000);
  queue.run(25ms, 60'000);
  queue.run(1s, 2'000);
  EXPECT_EQ(queue.refused, 0u);
}

// Models closed-loop clients: each sends its next request as soon as it has a reply. The test uses just enough clients
// for a request to wait half of the allowed queueing delay.
TEST(Admission, ClientsWhoWaitForTheirAnswersAreNotRefusedBecauseTheNodeWasSlowForAWhile) {
  Queue queue(20'000);
  queue.run(2s, 60'000);
  queue.waiting.clear();
  queue.forget();
  for (int i = 0; i < 1000; ++i) {
    const double answered = static_cast<double>(queue.refused + queue.waits.size());
    queue.forget();
    queue.run(Queue::kTurn, (i == 0 ? 400 : answered) * 200);
  }
  EXPECT_EQ(queue.refused, 0u);
  EXPECT_GE(queue.waits.size(), 99u) << "and the node does what it can";
}

TEST(Admission, LiftsItsCapAfterASecondWithoutRefusals) {
  Queue queue(20'000);
  queue.run(2s, 60'000);
  queue.run(1s + 100ms, 10'000);
  queue.forget();
  queue.run(25ms, 60'000);  // a burst that would have been refused during overload
  EXPECT_EQ(queue.refused, 0u);
}

TEST(Admission, TurnsAreShortWhileMoreIsAskedForThanTheNodeCanDo) {
  Queue queue(20'000);
  queue.run(2s, 19'000);
  EXPECT_EQ(queue.admission.turn(), AdmissionControl::kTurn);
  queue.run(2s, 60'000);
  EXPECT_EQ(queue.admission.turn(), AdmissionControl::kTurnUnderPressure);
  queue.run(2s, 10'000);
  EXPECT_EQ(queue.admission.turn(), AdmissionControl::kTurn);
}

// ---- Refusing requests before they reach the node's core

struct AdmissionInAConnection : testing::Test {
  LoopPtr loop = make_loop();
  Inbox inbox{{}, {}, AdmissionControl(kLimit)};
  std::vector<Connection*> to_flush;
  Connection::Host host{&inbox,
                        [this](Connection& c) { to_flush.push_back(&c); },
                        [](Connection&) {},
                        [](Connection&, const Greeting&) { return std::string(); },
                        "n1",
                        {}};
  int ends[2] = {-1, -1};
  std::unique_ptr<Connection> connection;
  std::unique_ptr<Client> client;

  void SetUp() override {
    ASSERT_EQ(socketpair(AF_UNIX, SOCK_STREAM, 0, ends), 0);
    connection = std::make_unique<Connection>(loop.get(), Fd(ends[0]), 1, 0, host, "");
    client = std::make_unique<Client>(Fd(ends[1]));
  }
  void let_nobody_in() {
    for (Instant now = 1s; inbox.admission.admits(5); now += 10ms) inbox.admission.turned(now, 1, 100, now - 60ms);
    while (inbox.clients.size() < 5) inbox.clients.emplace_back(ClientGone{});
  }
  void turn() {
    event_base_loop(loop.get(), EVLOOP_NONBLOCK);
    for (Connection* each : std::exchange(to_flush, {})) each->flush();
  }
};

TEST_F(AdmissionInAConnection, WhatIsRefusedNeverReachesTheCoreAndIsAnsweredInItsPlace) {
  let_nobody_in();
  std::string bytes;
  const std::vector<Words> requests = {{"SET", "k", std::string(1000, 'x')}, {"get", "k"}, {"PING"}, {"CART.GET", "c"}};
  for (const Words& words : requests) resp::words(bytes, words);
  client->send(bytes + "*2\r\n$3\r\nGE");  // plus the first half of another request
  turn();
  ASSERT_EQ(inbox.clients.size(), 6u) << "what costs nothing is let in";
  const auto& ping = std::get<ClientRequest>(inbox.clients.back());
  EXPECT_EQ(ping.words, Words{"PING"});
  const std::string busy = "-BUSY more requests wait than can have their turn within 50 ms";
  EXPECT_EQ(client->read_reply(), busy);
  EXPECT_EQ(client->read_reply(), busy);
  EXPECT_FALSE(client->has_input());
  connection->reply({ping.client, ping.ticket, "+PONG\r\n"});
  turn();
  EXPECT_EQ(client->read_reply(), "PONG");
  EXPECT_EQ(client->read_reply(), busy);
  inbox.clients.clear();
  client->send("T\r\n$1\r\nk\r\n");
  turn();
  ASSERT_EQ(inbox.clients.size(), 1u) << "there is room again";
  EXPECT_EQ(std::get<ClientRequest>(inbox.clients.back()).words, (Words{"GET", "k"}));
  EXPECT_TRUE(std::get<ClientRequest>(inbox.clients.back()).after_refusal) << "a transaction must not lack one";
  EXPECT_EQ(inbox.admission.turned(10s, 0, 0, 10s), 3u);
}

TEST_F(AdmissionInAConnection, AClientWhoseOwnRequestsAreTheQueueIsSlowedDownAndNotRefused) {
  let_nobody_in();
  inbox.clients.clear();
  std::string bytes;
  constexpr int kRequests = 100;
  for (int i = 0; i < kRequests; ++i) resp::words(bytes, {"SET", "k", std::to_string(i)});
  client->send(bytes);
  for (int next = 0; next < kRequests;) {
    turn();
    ASSERT_FALSE(inbox.clients.empty()) << next;
    EXPECT_LE(inbox.clients.size(), 5u);
    for (const Input& input : std::exchange(inbox.clients, {})) {
      const auto& request = std::get<ClientRequest>(input);
      EXPECT_EQ(request.words[2], std::to_string(next++));
      connection->reply(Reply{1, request.ticket, "+OK\r\n"});
    }
  }
  turn();
  for (int i = 0; i < kRequests; ++i) ASSERT_EQ(client->read_reply(), "OK");
}

// ---- Waiting behind a client's own requests

TEST(InboxTest, ARequestBehindOthersOfItsOwnClientHasWaitedForOthersAsLongAsTheFirstOfThem) {
  Inbox inbox{{}, {}, AdmissionControl(kLimit)};
  const auto waited = [&](ClientId client, Instant arrived, Instant turn) {
    ClientRequest request{client, 1, {"SET", "k", "v"}, 0, arrived};
    inbox.take_turn(turn, request);
    return turn - request.arrived;
  };
  EXPECT_EQ(waited(1, 1000ms, 1010ms), 10ms);
  EXPECT_EQ(waited(1, 1000ms, 1500ms), 10ms) << "490 of them for its own";
  EXPECT_EQ(waited(1, 1000ms, 2000ms), 10ms);
  EXPECT_EQ(waited(2, 1000ms, 2000ms), 1000ms) << "all of it for the other client";
  EXPECT_EQ(waited(2, 1900ms, 2100ms), 200ms) << "no longer than since it came";
  EXPECT_EQ(waited(2, 2200ms, 2900ms), 700ms) << "none of its own was before it";
}

TEST_F(AdmissionInAConnection, OtherNodesPassIt) {
  let_nobody_in();
  std::string bytes;
  resp::words(bytes, {"PEER", "n2", "life"});
  resp::words(bytes, {"SET"});  // on a peer's connection, "SET" is a peer message, not a client command
  client->send(bytes);
  turn();
  ASSERT_EQ(inbox.first.size(), 2u);
  EXPECT_TRUE(std::holds_alternative<ClientGone>(inbox.first.front())) << "it is no client";
  EXPECT_EQ(std::get<PeerMessage>(inbox.first.back()).packet, "SET");
}

}  // namespace
}  // namespace node
