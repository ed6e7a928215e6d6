// The interface for writing scenarios: a simulated World with methods for clients, faults and inspection. Nodes are
// numbered from 0, and named n1, n2, …
//
//   Cluster t({.nodes = 5});
//   t.partition({0, 1}, {2, 3, 4});
//   EXPECT_EQ(t.set(1, "k", "v"), "OK");
//   t.heal();
//   EXPECT_TRUE(t.settle());
#pragma once

#include <gtest/gtest.h>

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "harness/base/random.h"
#include "harness/simulation/world/world.h"
#include "node/ring/ring.h"
#include "tests/node/sim/answer.h"

namespace node::sim {

using namespace std::chrono_literals;  // NOLINT: scenarios are full of times

using harness::sim::draw;
using harness::sim::NetworkSetup;
using harness::sim::Random;
using harness::sim::World;
using Nodes = std::vector<int>;

// Returns the kind of ring that the environment variable DYNAMO_RING names, by default tokens. This lets every scenario
// run on both kinds of ring.
RingKind usual_ring();

struct Setup {
  int nodes = 5;
  int spares = 0;  // extra nodes, numbered after the others, which start only at join_through()
  uint64_t seed = 1;
  int replicas = 3;
  int read_quorum = 2;
  int write_quorum = 2;
  Mode mode = Mode::kSloppy;
  Merge merge = Merge::kObservedRemove;
  bool hints = true;
  bool anti_entropy = true;
  bool non_expanding = false;
  Bug bug = Bug::kNone;
  size_t max_hint_bytes = 256u << 20;
  Duration max_hint_age = std::chrono::hours(3);
  Duration reap_after = std::chrono::hours(6);
  uint64_t rare_paths = 0;
  RingKind ring = usual_ring();
  size_t transfer_bytes_per_second = 32u << 20;

  Duration await_members{0};

  NetworkSetup network = {};
  Duration shortest_sync = std::chrono::microseconds(100);
  Duration longest_sync = std::chrono::milliseconds(2);
};

// Identity of an operation: `ID session seq`.
struct Id {
  std::string session;
  uint64_t seq = 0;
};

// What a node holds under a key, as DEBUG DUMP shows it.
struct Held {
  std::string key;
  std::string versions;  // the key's versions, as JSON
  std::string context;
  std::string home;  // for a hint: the node to which the hint is to be delivered
  size_t siblings = 0;
  friend bool operator==(const Held& a, const Held& b) { return a.versions == b.versions && a.context == b.context; }
};

inline const Words kStrict = {"MODE", "strict"};  // the options that make a request use strict quorums

class Cluster : public World {
 public:
  explicit Cluster(const Setup& setup = {});  // returns once all nodes run and have met
  ~Cluster() override;  // fails the test if any node violated an invariant that the simulator checks

  const Setup& setup() const { return setup_; }

  // ---- Clients
  // Sends a request without waiting. answered() returns the answer once the node has replied or the connection has
  // broken. Requests with the same `client` are pipelined on one connection; client 0 gets a new connection.
  Ticket submit(int node, Words words, ClientId client = 0);
  const Answer* answered(Ticket ticket) const;
  // Carries out a command that answers at once, such as DEBUG DUMP.
  Answer ask_now(int node, Words words);
  // call() and the methods after it wait for the answer, for at most kTimeout of virtual time. `options` are appended
  // to the request, for example {"W", "3", "MODE", "strict"}.
  Answer call(int node, Words words, const Words& options = {});
  // The result of call_with_meta(), which uses SESSION META ON: the answer, and the coordinator's metadata.
  struct Told {
    Answer answer;
    std::map<std::string, std::string> meta;
  };
  Told call_with_meta(int node, Words words, const Words& options = {});
  Answer get(int node, const std::string& key, const Words& options = {});
  Answer set(int node, const std::string& key, const std::string& value, const Words& options = {});
  Answer del(int node, const std::string& key, const Words& options = {});
  struct Versions {
    std::string context;
    std::vector<std::string> values;  // sorted bytewise
  };
  Versions vget(int node, const std::string& key, const Words& options = {});
  // Sends VPUT, with CTX unless `context` is empty. The answer is the new context.
  Answer vput(int node, const std::string& key, const std::string& value, const std::string& context = "",
              const Words& options = {});
  Answer add(int node, const std::string& key, int64_t delta, const Words& options = {});
  // Sends an increment with an ID. `plus` and `minus` are the sums of the session's increments and of its decrements so
  // far.
  Answer add_as(int node, const std::string& key, int64_t delta, const Id& id, uint64_t plus, uint64_t minus);
  Answer count(int node, const std::string& key, const Words& options = {});
  Answer cart_add(int node, const std::string& key, const std::string& item, int64_t quantity, const Id& id);
  // Removes an item from a cart. `tags` identify the additions to remove; without them, the node first reads the item's
  // tags from R replicas.
  Answer cart_remove(int node, const std::string& key, const std::string& item,
                     const std::vector<std::string>& tags = {});
  std::map<std::string, int64_t> cart(int node, const std::string& key, const Words& options = {});
  std::vector<std::string> cart_tags(int node, const std::string& key, const std::string& item);

  // ---- Traffic
  // The bytes sent by all nodes so far, with 16 bytes of framing per message.
  uint64_t bytes_sent() const;

  // ---- Members
  // Starts a spare node, which joins through `contacts`, optionally in place of the dead node `replaces`.
  void join_through(int node, const Nodes& contacts, int replaces = -1);
  void join_through(int node, int contact, int replaces = -1) { join_through(node, Nodes{contact}, replaces); }

  // ---- Faults
  void cut(int from, int to) { network().cut(from, to); }
  void heal() { network().heal(); }
  void set_network(const NetworkSetup& setup) { network().set(setup); }
  void set_wall_skew(int node, std::chrono::milliseconds skew) { clock(node).set_skew(skew); }
  void hold_disk(int node) { disk(node).hold(true); }
  void copy_disk(int node) { disk(node).keep_image(); }
  void partition(const Nodes& a, const Nodes& b);
  void isolate(int node);
  void crash_all();
  // Starts the node, and runs until it has heard from its peers.
  void restart(int node);
  void restart_all();

  // ---- Time
  Instant now() { return queue().now(); }
  void run_for(Duration time) { queue().run_for(time); }
  bool await(const std::function<bool()>& condition, Duration limit) { return queue().await(condition, limit); }
  // Runs until the cluster is quiet: no request is open, no hint is kept, no membership change is in progress, and all
  // replicas of every key are equal. Stopped nodes are ignored. After `limit`, returns a failure that says what is
  // still unsettled.
  testing::AssertionResult settle(Duration limit = 30s);
  // Runs for a few heartbeat intervals.
  void let_meet() { run_for(250ms); }
  // Runs until all nodes have finished the recovery that follows a start with an empty disk, and answer strict reads.
  void await_recovery();
  // Runs long enough for nodes that cannot reach each other to suspect each other.
  void let_suspect() { run_for(1500ms); }

  // ---- Inspection, without side effects
  // Returns the key's replicas and then its fallback nodes. If members can join, the newest routing table is used.
  Nodes preference_list(const std::string& key);
  Nodes homes(const std::string& key);
  // Returns a key whose replicas are exactly the nodes in `homes`, with homes[0] first in its preference list.
  std::string key_with_homes(const Nodes& homes);
  std::vector<Held> records(int node);
  std::vector<Held> hints(int node);
  size_t hint_count();  // the number of hints on all running nodes together
  // What the node holds under the key. If the node holds nothing, `versions` is empty.
  Held held(int node, const std::string& key);
  // True if all running replicas of the key hold the same versions, and hold at least one version.
  bool homes_equal(const std::string& key);
  // Lists the keys whose replicas hold different versions, with what each replica holds.
  std::vector<std::string> differences();
  // The fields of ADMIN STATUS.
  std::map<std::string, std::string> status(int node);
  uint64_t stat(int node, const std::string& field);
  std::string opinion(int node, int peer);  // the peer's state in the node's RING: up, cut, down or recovering
  bool up(int node, int peer);
  bool recovered(int node);  // true if the node has finished recovery
  bool recovered();          // true if all running nodes have finished recovery

  static constexpr Duration kTimeout = 30s;

 private:
  std::vector<Held> dump(int node, bool hints);

  Answer call_as(ClientId client, int node, Words words, const Words& options);

  const Setup setup_;
  std::vector<std::string> members_;  // the members' names, in the order of the routing table
  int newest_ = 0;                    // the node with the newest routing table
  Instant newest_at_{-1};             // when newest_ was determined
  Ring ring_;
  std::map<Ticket, Answer> answers_;
  ClientId next_client_ = 1'000'000;
};

}  // namespace node::sim
