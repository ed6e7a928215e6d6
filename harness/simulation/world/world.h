// The host of simulated nodes: it hands each node its inputs, and carries out the node's effects with a network, a disk
// and two clocks. All of that happens on the virtual time of an EventQueue. The same setup and the same calls give the
// same events.
//
// A crash loses the node's writes that are not yet durable, all messages in flight from or to it, and its connections.
// Its clients notice at once. Other nodes notice after one network latency, unless a partition separates them from the
// node. They reconnect soon after the node restarts. A pause loses nothing: input waits in the node's sockets. A
// partition drops messages, but closes no connection.
//
// Removing an operation from a schedule must not change the latency or loss of other messages. So these random choices
// are a hash of the seed and the message's identity. The identity consists of the client operation that caused the
// message, the sender, the receiver, the kind of message, and a sequence number. Disk syncs and background messages
// (heartbeats, anti-entropy, handoff) have no such operation, and are identified by their time instead.
#pragma once

#include <array>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/dynamo/simulation/audit.h"
#include "harness/dynamo/simulation/quorums.h"
#include "harness/dynamo/simulation/steady_cluster.h"
#include "harness/simulation/world/budget.h"
#include "harness/simulation/world/clock.h"
#include "harness/simulation/world/disk.h"
#include "harness/simulation/world/event_queue.h"
#include "harness/simulation/world/interceptor.h"
#include "harness/simulation/world/narrow_links.h"
#include "harness/simulation/world/network.h"
#include "harness/simulation/world/program.h"
#include "harness/simulation/world/remembered.h"
#include "harness/simulation/world/world_setup.h"
#include "node/change_log.h"
#include "node/node.h"
#include "node/wire/message.h"

namespace harness::sim {

using node::ClientId;
using node::Words;

// A server in which a node stores its data instead of writing to its disk directly (redis_host.h).
class StorageServer {
 public:
  virtual ~StorageServer() = default;
  // Called when the simulated duration of a disk sync has passed. Must call World::batch_is_durable() or fail_disk(),
  // now or later.
  virtual void batch_is_due() = 0;
  // Called when the node dies. Must pass the data that survives to World::replace_disk().
  virtual void node_ends() = 0;
};

class World {
 public:
  using Ticket = uint64_t;

  // Creates nodes 0, 1, … with these options, but starts none. The options must use the names that name_of() gives.
  World(const WorldSetup& setup, std::vector<node::Options> nodes);
  virtual ~World() = default;
  World(const World&) = delete;
  World& operator=(const World&) = delete;

  // configure() sets the options for the node's next start. `program` creates the program that the node runs; if it is
  // null, the built-in node runs.
  using MakeProgram = std::function<std::unique_ptr<Program>()>;
  void configure(int node, node::Options options, MakeProgram program = nullptr);

  int size() const { return static_cast<int>(machines_.size()); }
  static std::string name(int node) { return "n" + std::to_string(node + 1); }
  // The node's name, numbered from first_number.
  std::string name_of(int node) const { return name(node + setup_.first_number - 1); }
  uint64_t events() const { return events_done_; }  // how many steps the nodes have taken

  // ---- Parts. Faults that concern only one of them are injected there.
  EventQueue& queue() { return queue_; }
  Network& network() { return network_; }
  NarrowLinks& narrow_links() { return narrow_links_; }
  Disk& disk(int node) { return machine(node).disk; }
  const Disk& disk(int node) const { return machine(node).disk; }
  Clock& clock(int node) { return machine(node).clock; }
  void set_drift(int node, int64_t millionths);

  // ---- Clients
  // submit() sends a request to a node. `reply` is called once, possibly before submit() returns, with the encoded
  // reply, or with null if the connection broke. `cause` is an id of the client's operation, or 0 for none. It seeds
  // the random latency and loss of the messages that the request causes.
  using OnReply = std::function<void(const std::string* reply)>;
  Ticket submit(int node, Words words, ClientId client, OnReply reply, uint64_t cause = 0);
  // Closes the client's connection. Its pending replies are dropped.
  void hang_up(int node, ClientId client);

  // ---- Faults
  void intercept(Interceptor::Rule rule) { interceptor_.add(std::move(rule)); }
  // Ends all such rules, sends what they have held back, and returns how many messages they have intercepted.
  uint64_t pass_messages();
  uint64_t cut_messages() const { return cut_messages_; }  // how many messages partitions have dropped so far
  void crash(int node);
  void start(int node);  // does nothing if the node is running, or if its options name no peers and no cluster to join
  void lose_disk(int node) { replace_disk(node, {}, true); }
  // Replaces the disk of a node that is down. Set `lost` if a fault caused the replacement, so that the invariant
  // checks tolerate missing data.
  void replace_disk(int node, const std::vector<StoredItem>& image, bool lost);
  // Restores the latest backup (Disk::keep_image()) while the node is down, or empties the disk if there is none.
  void put_back_disk(int node);
  void pause(int node);
  void resume(int node);
  void release_disk(int node);                   // ends Disk::hold(), and starts the sync that has waited
  void fail_disk(int node, std::string reason);  // loses pending writes, and reports the failure to the node
  void slow_down_disk(int node, int factor, Duration delay = {});  // see Disk::slow_down()
  // Hands a packet to the node as if it had come from the network.
  void deliver(int node, node::Packet packet) { input(node, node::PeerMessage{std::move(packet)}); }
  // Carries out the effects of a step, or those that a program produced on its own. `cause` is as in submit().
  void take(int node, node::Effects effects, uint64_t cause = 0);

  // How many times the node has been started. A change in this count means that earlier connections to it are broken.
  uint64_t starts(int node) const { return machine(node).starts; }
  bool running(int node) const { return machine(node).core != nullptr; }
  bool paused(int node) const { return machine(node).paused; }
  // The exit code, if the node halted by itself.
  std::optional<int> exit_code(int node) const { return machine(node).exit_code; }
  // Sets the function that is called when a node ends by itself.
  void on_halt(std::function<void(int node, const node::Halt&)> call) { on_halt_ = std::move(call); }

  // ---- Storage servers
  void store_in(int node, StorageServer* server) { machine(node).server = server; }
  void batch_is_durable(int node, uint64_t cause = 0);
  // A pseudo-random number that depends only on the seed, the purpose, the node and the current time.
  uint64_t draw_now(uint64_t purpose, int node) const;

  // ---- Limits on events and memory (budget.h)
  // Once a limit is exceeded, nodes get no more input. Time and timers go on, so that the run can finish.
  struct OverBudget {
    int node = 0;      // the node whose step exceeded the budget
    std::string what;  // the message of Budget::check(), with the time and place
  };
  const std::optional<OverBudget>& over_budget() const { return over_budget_; }
  const std::optional<Budget>& budget() const { return budget_; }

  // ---- Watching
  struct Traffic {
    uint64_t messages = 0;
    uint64_t bytes = 0;
  };
  // What nodes sent to each other so far, by kind of message.
  std::map<std::string, Traffic, std::less<>> traffic() const;
  // The node that has lately sent to most nodes, and then most messages; or -1. One whose messages were all lost does
  // not count.
  int busiest() const;
  // Sets the function that is called with every message at the moment of sending.
  void watch(std::function<void(int from, int to, const node::Packet& packet)> watcher) {
    watcher_ = std::move(watcher);
  }
  std::string type_of(int sender, const node::Packet& packet) const { return machine(sender).core->type_of(packet); }
  void watch_disks(std::function<void(const node::Persist&)> watcher) { disk_watcher_ = std::move(watcher); }
  // The violations found so far: of the rules for nodes in node/wire/effects.h, or of the invariants in audit.h and
  // quorums.h.
  const std::vector<std::string>& violations() const { return violations_; }
  // Records that the node broke a rule. The message is the node's name followed by `rule`.
  void broke(int node, const std::string& rule);
  // Passes each node's change log (node/change_log.h) to `write`. The log's timestamps are the queue's time, not the
  // node's clock. Call this before starting nodes.
  void log_changes(std::function<void(int node, std::string_view bytes)> write) { write_changes_ = std::move(write); }
  // Passes on the lines that a real node would write to its log.
  void log_lines(std::function<void(int node, const std::string& line)> write) { write_line_ = std::move(write); }

 private:
  struct Machine {
    node::Options options;
    MakeProgram make;
    std::unique_ptr<Program> core;  // null while the node is down
    std::optional<node::ChangeLog> changes;
    uint64_t starts = 0;
    Instant started{0};          // by the node's clock
    node::Directory links;       // the peers that the node asked to connect to; messages to others are dropped
    std::set<int> broken_links;  // the peers whose link is currently broken
    bool paused = false;
    // Input that arrived while the node was paused, each with the id of its client operation.
    std::vector<std::pair<node::Input, uint64_t>> sockets;
    Disk disk;
    StorageServer* server = nullptr;
    uint64_t syncs = 0;
    uint64_t last_persist = 0;
    uint64_t alarm = 0;   // id of the latest SetAlarm; alarms with older ids are ignored
    Instant alarm_at{0};  // by the node's clock
    Clock clock;
    std::optional<int> exit_code;
  };
  struct Event final : EventQueue::Event {
    enum class Kind : uint8_t { kDeliver, kLinkBroken, kLinkUp, kAlarm, kSynced, kGone };
    explicit Event(World& owner) : world(owner) {}
    void happen() override;

    World& world;
    Kind kind = Kind::kDeliver;
    int node = 0;
    // How many times the node had been started when the event was scheduled. The event is dropped if the node has
    // restarted since.
    uint64_t starts = 0;
    uint64_t number = 0;  // depending on `kind`: the id of an alarm, a disk sync or a client
    int from = 0;
    uint64_t from_starts = 0;
    uint64_t cause = 0;
    uint32_t depth = 0;  // the message's position in a chain of messages that trigger each other, from 1 (budget.h)
    node::Packet packet;
  };
  struct Message {
    int from = 0;
    int to = 0;
    uint64_t from_starts = 0;
    size_t kind = 0;
    uint64_t cause = 0;
    node::Packet packet;
  };
  struct Question {
    int node = 0;
    ClientId client = 0;
    OnReply reply;
    Words words;
    SteadyCluster::Before before;
  };

  Machine& machine(int node) { return machines_[static_cast<size_t>(node)]; }
  const Machine& machine(int node) const { return machines_[static_cast<size_t>(node)]; }
  Instant now() const { return queue_.now(); }
  Event& schedule(Instant at, Event::Kind kind, int node);
  void handle(Event& event);
  void input(int node, node::Input&& input, uint64_t cause = 0);
  void step(int node, node::Input&& input, uint64_t cause);
  void check_budget(int node);
  void carry_out(int node, node::Effects effects);
  void link_changes(int node, int peer, bool up);
  void send(int node, node::Send& send);
  void throttle(Message&& message);
  void transmit(Message&& message);
  uint64_t identity_of(int from, int to, size_t kind, uint64_t cause);
  uint32_t occurrence_now(uint64_t identity);
  void answer(int node, const node::Reply& reply);
  void sync(int node);
  void set_alarm(int node, Instant at);
  void await_sync(int node);
  Audit::DiskOf disk_of() const;
  Audit::Broke on_broken();

  EventQueue queue_;  // points into events_
  WorldSetup setup_;
  Network network_;
  NarrowLinks narrow_links_{queue_};
  Interceptor interceptor_;
  std::vector<Message> held_;
  struct Sent {
    int from = 0, to = 0;
    bool gets_through = false;
  };
  std::array<Sent, 16> latest_ = {};  // a ring, indexed by `sent_`
  size_t sent_ = 0;
  std::vector<Machine> machines_;
  std::map<std::string, int, node::Directory::Backwards> node_of_name_;  // keyed by name and by address
  uint64_t events_done_ = 0;

  std::deque<Event> events_;
  std::vector<Event*> free_events_;

  std::vector<bool> answered_;            // whether each client request was answered, indexed by its Ticket
  std::map<Ticket, Question> questions_;  // unanswered requests whose clients are still connected

  uint64_t cause_ = 0;      // the id of the client operation that caused the current step
  Remembered causes_;       // hash of a request id -> the operation that caused the request
  Remembered occurrences_;  // per operation, sender, receiver and kind: how many messages were sent
  // Counts the background messages sent at the current virtual time, by message identity. Cleared when time advances.
  std::vector<std::pair<uint64_t, uint32_t>> occurrences_now_;
  Instant moment_{-1};

  std::optional<Budget> budget_;
  std::optional<OverBudget> over_budget_;
  const Event* arriving_ = nullptr;  // the message that is being delivered, or null

  uint64_t cut_messages_ = 0;
  std::array<Traffic, node::kUnknownKind + 1> traffic_;  // indexed by node::kind_number()
  std::function<void(int, int, const node::Packet&)> watcher_;
  std::function<void(const node::Persist&)> disk_watcher_;
  std::function<void(int, const node::Halt&)> on_halt_;
  std::function<void(int, std::string_view)> write_changes_;
  std::function<void(int, const std::string&)> write_line_;
  std::vector<std::string> violations_;
  Audit audit_;
  Quorums quorums_;
  SteadyCluster steady_;
};

}  // namespace harness::sim
