// Several node cores in one deterministic world: a queue of events in the order of their time, a network, a disk and a
// pair of clocks for each node. Time is virtual: nothing ever sleeps. Same setup and same calls, same events; the
// rolling hash of all of them proves it.
//
// A crash loses what the disk had not made durable, every message under way from or to the node, and its connections:
// its clients notice at once, other nodes as soon as a packet takes to them, unless it is cut off, and they are
// connected again soon after it is back. A pause loses nothing: what arrives meanwhile waits in the node's sockets. A
// cut breaks no connection either.
//
// What is drawn for a message (its latency, its loss) is a hash of the seed and of what the message is: the client's
// operation that caused it, sender, receiver, kind, and the how-manieth of these it is. So an operation that is taken
// out of a schedule takes its messages along and leaves all others as they were. Messages that no operation caused
// (heartbeats, anti-entropy, handoff) are told apart by the moment at which they were sent, and so are syncs.
#pragma once

#include <array>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <unordered_map>
#include <vector>

#include "harness/sim/audit.h"
#include "harness/sim/budget.h"
#include "harness/sim/clock.h"
#include "harness/sim/disk.h"
#include "harness/sim/network.h"
#include "harness/sim/program.h"
#include "harness/sim/quorums.h"
#include "harness/sim/remembered.h"
#include "node/change_log.h"
#include "node/node.h"

namespace harness::sim {

using node::ClientId;
using node::Words;

struct WorldSetup {
  uint64_t seed = 1;
  NetworkSetup network = {};
  Duration shortest_sync = std::chrono::microseconds(100);
  Duration longest_sync = std::chrono::milliseconds(2);
  bool audited = false;                              // the rules of audit.h and quorums.h are watched, too
  std::optional<BudgetSetup> budget = std::nullopt;  // none: nodes may go on without end
  int first_number = 1;                              // in the name of node 0
};

// What a node stores in, where that is more than a disk (redis_host.h).
class StorageServer {
 public:
  virtual ~StorageServer() = default;
  virtual void batch_is_due() = 0;  // it answers, now or later, with World::batch_is_durable or fail_disk
  virtual void node_ends() = 0;     // it says by World::replace_disk what is left
};

class World {
 public:
  using Ticket = uint64_t;
  using Call = std::function<void()>;

  // Nodes 0, 1, … with these options; none of them runs yet. Their names are those of name_of().
  World(const WorldSetup& setup, std::vector<node::Options> nodes);
  virtual ~World() = default;
  World(const World&) = delete;
  World& operator=(const World&) = delete;

  // What the node is started with from its next start on. `program`: makes what runs there; none: a node's core with
  // these options.
  using MakeProgram = std::function<std::unique_ptr<Program>()>;
  void configure(int node, node::Options options, MakeProgram program = nullptr);

  int size() const { return static_cast<int>(machines_.size()); }
  static std::string name(int node) { return "n" + std::to_string(node + 1); }
  std::string name_of(int node) const { return name(node + setup_.first_number - 1); }  // in this world
  Instant now() const { return now_; }
  uint64_t hash() const { return hash_; }
  uint64_t events() const { return events_done_; }  // steps of cores so far

  // ---- Clients
  // `reply`: called once, with the encoded reply, or null if the connection broke; perhaps before submit returns.
  // `cause`: names the operation for the draws of its messages; 0: none.
  using OnReply = std::function<void(const std::string* reply)>;
  Ticket submit(int node, Words words, ClientId client, OnReply reply, uint64_t cause = 0);
  // The client closes its connection: it hears no reply any more.
  void hang_up(int node, ClientId client);

  // ---- Faults
  void cut(int from, int to) { network_.cut(from, to); }
  void heal() { network_.heal(); }
  void slow(int from, int to, Duration by) { network_.slow(from, to, by); }
  void set_network(const NetworkSetup& setup) { network_.set(setup); }
  const NetworkSetup& network() const { return network_.setup(); }
  uint64_t cut_messages() const { return cut_messages_; }  // that were lost at a cut so far
  // What faults did since the last call (network.h, disk.h).
  uint64_t take_disturbed_messages() { return network_.take_disturbed(); }
  uint64_t take_delayed_messages() { return network_.take_delayed(); }
  uint64_t take_disturbed_writes(int node) { return machine(node).disk.take_disturbed(); }
  void crash(int node);
  void start(int node);  // with a new life; nothing happens if it has neither peers nor a cluster to join
  void lose_disk(int node) { replace_disk(node, {}, true); }
  // Of a node that is down. `lost`: by a fault, which excuses what is missing.
  void replace_disk(int node, const std::vector<StoredItem>& image, bool lost);
  // A backup of its disk is made now; or the latest one is put back, if the node is down. Without any: an empty disk.
  void copy_disk(int node) { machine(node).disk.keep_image(); }
  void put_back_disk(int node);
  void pause(int node);
  void resume(int node);
  void set_wall_skew(int node, std::chrono::milliseconds skew) { machine(node).clock.set_skew(skew); }
  void set_drift(int node, int64_t ppm) { machine(node).clock.set_drift(now_, ppm); }
  void hold_disk(int node) { machine(node).disk.hold(true); }
  void release_disk(int node);
  void slow_down_disk(int node, int factor);     // a sync takes so many times as long; 1: as usual
  void fail_disk(int node, std::string reason);  // what is not durable now never will be
  // Every sync fails from now on; empty: the disk works again.
  void break_disk(int node, std::string reason) { machine(node).disk.breaks(std::move(reason)); }
  // A crash leaves a part of the batch that was being synced.
  void tear_disk(int node, bool torn) { machine(node).torn = torn; }
  // As if it had come from the network.
  void deliver(int node, node::Packet packet) { input(node, node::PeerMessage{std::move(packet)}); }

  // How often it has been started: connections to an earlier life are broken.
  uint64_t starts(int node) const { return machine(node).starts; }
  bool running(int node) const { return machine(node).core != nullptr; }
  bool paused(int node) const { return machine(node).paused; }
  // Of the node's Halt, if it ended by itself.
  std::optional<int> exit_code(int node) const { return machine(node).exit_code; }
  // Called when a node ends by itself.
  void on_halt(std::function<void(int node, const node::Halt&)> call) { on_halt_ = std::move(call); }

  // ---- Storage servers
  void store_in(int node, StorageServer* server) { machine(node).server = server; }
  const Disk& disk(int node) const { return machine(node).disk; }
  void batch_is_durable(int node, uint64_t cause = 0);
  // A number that depends on the seed, these two, and the moment.
  uint64_t draw_now(uint64_t purpose, int node) const;

  // ---- Time
  // The next event, if it comes by then; else it is then, and false.
  bool advance(Instant until);
  // When the next event is due; far away if there is none.
  Instant next() const { return queue_.empty() ? Instant::max() : queue_.front().at; }
  // What a program has done without an input.
  void take(int node, node::Effects effects);
  // Runs events until the condition holds; false if it does not within the limit.
  bool await(const std::function<bool()>& condition, Duration limit);
  void run_for(Duration time);

  // Calls of the world's inhabitants. A timer calls once each time that it is armed. Of what happens at the same
  // moment, calls of lower rank come first, and messages, syncs and alarms last.
  using TimerId = size_t;
  TimerId make_timer(uint16_t rank, Call call);
  void arm(TimerId timer, Instant at);  // replaces
  void disarm(TimerId timer) { ++timers_[timer].armed; }
  void drop_timer(TimerId timer);
  static constexpr uint16_t kLastRank = 0xfffe;

  // ---- The budget
  // Once it is passed, nodes take no more inputs. Time and timers go on, so that the run can come to its end.
  struct OverBudget {
    int node = 0;      // whose step passed it
    std::string what;  // Budget::check(), and when and where
  };
  const std::optional<OverBudget>& over_budget() const { return over_budget_; }
  const std::optional<Budget>& budget() const { return budget_; }

  // ---- Watching
  struct Traffic {
    uint64_t messages = 0;
    uint64_t bytes = 0;
  };
  // What nodes sent to each other so far, by kind of message.
  const std::map<std::string, Traffic, std::less<>>& traffic() const { return traffic_; }
  // Called with every message when it is sent.
  void watch(std::function<void(int from, int to, const node::Packet& packet)> watcher) {
    watcher_ = std::move(watcher);
  }
  // Rules that cores broke: of their contract (node/wire/effects.h), and those of audit.h.
  const std::vector<std::string>& violations() const { return violations_; }
  void broke(int node, const std::string& rule);  // the rest of a sentence about the node
  // What becomes of each node's data (node/change_log.h), in the world's time. Before nodes are started.
  void log_changes(std::function<void(int node, std::string_view bytes)> write) { write_changes_ = std::move(write); }
  // One line for each event, as it goes into the hash: what to compare where two hashes differ.
  void trace(std::function<void(const std::string& line)> tracer) { tracer_ = std::move(tracer); }

 private:
  struct Machine {
    node::Options options;
    MakeProgram make;
    std::unique_ptr<Program> core;  // null: not running
    std::optional<node::ChangeLog> changes;
    uint64_t starts = 0;
    std::vector<std::string> links;  // what the core asked for: no other messages leave
    std::set<int> broken_links;      // to these nodes
    bool paused = false;
    std::vector<std::pair<node::Input, uint64_t>> sockets;  // what arrived during a pause, with its cause
    Disk disk;
    StorageServer* server = nullptr;
    bool torn = false;
    uint64_t syncs = 0;
    uint64_t last_persist = 0;
    uint64_t alarm = 0;  // number of the newest SetAlarm
    Clock clock;
    std::optional<int> exit_code;
  };
  struct Event {
    enum class Kind : uint8_t { kDeliver, kLinkBroken, kLinkUp, kAlarm, kSynced, kGone, kCall };
    Kind kind = Kind::kCall;
    int node = 0;
    uint64_t starts = 0;  // of the node; an event of a former life is void
    uint64_t number = 0;  // of the alarm, the sync, the client; how often the timer was armed
    int from = 0;
    uint64_t from_starts = 0;
    uint64_t cause = 0;
    uint32_t depth = 0;  // of a message in its exchange (budget.h)
    node::Packet packet;
  };
  // The queue holds small things; the events themselves lie still.
  struct Due {
    Instant at;
    uint64_t order;  // rank, then the order of scheduling
    size_t event;
    friend bool operator<(const Due& a, const Due& b) {  // of a heap: the first is the greatest
      return a.at != b.at ? a.at > b.at : a.order > b.order;
    }
  };
  struct Question {
    int node = 0;
    ClientId client = 0;
    OnReply reply;
    Words words;
  };
  struct Timer {
    uint16_t rank = 0;
    uint64_t armed = 0;
    Call call;
  };

  Machine& machine(int node) { return machines_[static_cast<size_t>(node)]; }
  const Machine& machine(int node) const { return machines_[static_cast<size_t>(node)]; }
  Event& schedule(Instant at, uint16_t rank, Event::Kind kind, int node);
  void run_next();
  void happen(Event& event);
  void input(int node, node::Input input, uint64_t cause = 0);
  void step(int node, node::Input input, uint64_t cause);
  void check_budget(int node);
  void carry_out(int node, node::Effects effects);
  void set_links(int node, const node::Links& links);
  void link_changes(int node, int peer, bool up);
  void send(int node, node::Send send);
  uint64_t identity_of(int from, int to, std::string_view kind, uint64_t cause);
  uint32_t occurrence_now(uint64_t identity);
  void answer(int node, const node::Reply& reply);
  void sync(int node);
  void await_sync(int node);
  Audit::DiskOf disk_of() const;
  Audit::Broke on_broken();
  void note(const char* what, std::initializer_list<uint64_t> facts);

  WorldSetup setup_;
  Network network_;
  std::vector<Machine> machines_;
  std::unordered_map<std::string, int> node_of_name_;  // and of address
  Instant now_{0};
  uint64_t events_done_ = 0;

  std::vector<Due> queue_;  // a heap
  uint64_t scheduled_ = 0;
  std::vector<Event> events_;
  std::vector<size_t> free_events_;
  std::vector<Timer> timers_;
  std::vector<TimerId> free_timers_;

  std::vector<bool> answered_;            // by ticket
  std::map<Ticket, Question> questions_;  // open ones, whose clients still listen

  uint64_t cause_ = 0;      // of the step that is being carried out
  Remembered causes_;       // by request id
  Remembered occurrences_;  // of messages of one operation that are otherwise alike
  // Of those that no operation caused, at one moment: few.
  std::vector<std::pair<uint64_t, uint32_t>> occurrences_now_;
  Instant moment_{-1};

  std::optional<Budget> budget_;
  std::optional<OverBudget> over_budget_;
  const Event* arriving_ = nullptr;  // the message that a node takes in just now

  uint64_t hash_ = 0;
  uint64_t cut_messages_ = 0;
  std::map<std::string, Traffic, std::less<>> traffic_;
  std::function<void(int, int, const node::Packet&)> watcher_;
  std::function<void(int, const node::Halt&)> on_halt_;
  std::function<void(const std::string&)> tracer_;
  std::function<void(int, std::string_view)> write_changes_;
  std::vector<std::string> violations_;
  Audit audit_;
  Quorums quorums_;
};

}  // namespace harness::sim
