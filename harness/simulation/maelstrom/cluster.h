// Runs nodes that speak Maelstrom's protocol (lines of JSON on standard input and output) inside the simulator. Their
// messages travel over the simulated network, so all its faults apply.
#pragma once

#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/base/subprocess.h"
#include "harness/simulation/maelstrom/answer_book.h"
#include "harness/simulation/maelstrom/dialect.h"
#include "harness/simulation/maelstrom/disk_service.h"
#include "harness/simulation/maelstrom/node_process.h"
#include "harness/simulation/maelstrom/pace.h"
#include "harness/simulation/maelstrom/said.h"
#include "harness/simulation/maelstrom/services.h"
#include "harness/simulation/maelstrom/step.h"
#include "harness/simulation/world/program.h"
#include "harness/simulation/world/simulation.h"

namespace harness::maelstrom {

class Node;

class Cluster {
 public:
  struct Setup {
    std::vector<std::string> names;
    uint64_t seed = 1;
    std::filesystem::path logs;  // a folder for the nodes' standard error; empty: that output is not kept
    std::unique_ptr<Pace> pace;
    Dialect dialect;
    ProcessLimits limits = {};  // of each node
    std::string topology = "total";
    sim::Delay delay = {};    // the delay of messages to and from services
    checkers::Map init = {};  // further fields of the message `init`
    Enclosure enclosure = {};
  };
  explicit Cluster(Setup setup);
  Cluster(const Cluster&) = delete;
  Cluster& operator=(const Cluster&) = delete;

  // Returns a world whose nodes are these programs. Destroy it before the cluster.
  std::unique_ptr<sim::Simulation> simulate(sim::WorldSetup world);

  const Setup& setup() const { return setup_; }
  const Pace& pace() const { return *setup_.pace; }
  // What is new each time that a node starts. A restart is a reboot of its machine.
  struct Life {
    uint64_t seed = 0;                   // of its random numbers
    std::chrono::nanoseconds origin{0};  // of its monotonic clock (vtime::Clocks)
    int64_t first_id = 0;                // the `id` that it sees on its first message
  };
  Life next_life(int number, node::Instant now);
  // The service with this name, or null if there is none.
  Service* service(const std::string& name);
  void came(int number, Node* node) { running_[number] = node; }
  void went(int number) { running_.erase(number); }
  // The running nodes, by node index.
  const std::map<int, Node*>& running() const { return running_; }

  // These return how many messages were sent so far. server_messages() and client_messages() leave out the messages of
  // the services `clock` and `disk`, which Maelstrom does not have.
  uint64_t messages() const { return messages_; }
  uint64_t server_messages() const { return server_messages_; }
  uint64_t client_messages() const { return client_messages_; }
  // Counts a message, and returns the `id` that logs and monitors see. Nodes get another one.
  int64_t sent(const std::string& src, const std::string& dest);
  bool is_node(const std::string& name) const;
  // The msg_id for this client's next request. Each client numbers its requests from 1.
  int64_t next_request_of(const std::string& client) { return ++requests_[client]; }
  bool has_had_requests() const { return !requests_.empty(); }

  // Whether each node has answered `init`, in any of its lives.
  bool is_initialised() const { return initialised_.size() == setup_.names.size(); }
  void note_initialised(int number) { initialised_.insert(number); }

  AnswerBook answers;
  bool has_real_clocks = false;  // some node has been seen to read the machine's clocks, which no fault changes

  // Called with each line that a node writes ("send") or is handed ("receive").
  std::function<void(std::string_view type, std::string_view line)> on_message = [](auto, auto) {};
  // Called whenever a node has run.
  std::function<void(const std::string& name)> on_step = [](const std::string&) {};
  // If set, it gets each step that has received, sent or logged anything.
  std::function<void(const Step&)> after_step;

  // Returns the lines that the nodes have written, in order. They are recorded only on virtual time, and only for the
  // beginning of a long run.
  const std::vector<Said>& said() const { return said_; }
  void hear(node::Instant now, const std::string& node, const std::string& line);

  // Returns why the run had to be aborted without a verdict, or "". An example is a program that cannot run on virtual
  // time.
  const std::string& refusal() const { return refusal_; }
  void refuse(std::string why) { refusal_ = std::move(why); }
  // Returns an error message if a node was killed for writing too much output in one step, and otherwise "".
  const std::string& flood() const { return flood_; }
  void note_flood(std::string words) { flood_ = std::move(words); }

  // The failure report of a node that exited or was aborted: what it did wrong, and the end of its standard error.
  std::string& last_words(const std::string& node) { return last_words_[node]; }

 private:
  const Setup setup_;
  std::map<std::string, Service> services_;
  std::map<int, Node*> running_;
  std::map<int, uint64_t> lives_;  // how often each node was started
  uint64_t messages_ = 0, server_messages_ = 0, client_messages_ = 0;
  std::map<std::string, int64_t> requests_;  // how many requests each client has sent
  std::set<int> initialised_;
  std::vector<Said> said_;
  size_t said_bytes_ = 0;
  std::string refusal_;
  std::string flood_;
  std::map<std::string, std::string> last_words_;
};

// One node, while it runs.
class Node : public sim::Program {
 public:
  Node(Cluster& cluster, int number, std::vector<std::string> command);
  ~Node() override;

  node::Effects step(node::Instant now, node::WallTime wall, node::Input&& input) override;
  bool is_hashed(node::Instant now, const node::Input& input) const override;
  std::string type_of(const node::Packet& packet) const override;
  void pause(bool paused) override;
  uint64_t take_unseen_messages() override { return std::exchange(unseen_messages_, 0); }
  // In real time: reads what the program has written since the last call, and returns its effects.
  node::Effects collect(node::Instant now);
  NodeProcess* process() { return process_.get(); }

 private:
  static constexpr int kOfNode = 254;  // the exit code reported for a node that the harness aborts
  struct Asked {
    node::ClientId client = 0;
    uint64_t ticket = 0;
    std::string type;
    uint64_t lines_before = 0;  // lines_written_ at the time of the request
  };
  void start(node::Instant now, node::WallTime wall, node::Effects& effects);
  vtime::Clocks clocks_at(node::Instant now, node::WallTime wall) const;
  void give_up(node::Effects& effects, const std::string& why, int code = kOfNode);
  void ask(const node::ClientRequest& request, node::Instant now, node::Effects& effects);
  void due(node::Instant now);
  void take_lines(node::Instant now, node::Effects& effects);
  void report_step();
  void route(const std::string& line, node::Instant now, node::Effects& effects);
  std::string flaw_of_envelope(const checkers::Value& message) const;
  void answer(const std::string& dest, const checkers::Value& body, node::Effects& effects);
  void go_on_starting(const checkers::Value& body, node::Instant now, node::Effects& effects);
  void meet_peers(node::Instant now);
  void hear_peer(std::string line);
  void forget(node::ClientId client);
  void limit_input();
  std::string why_unanswered() const;
  std::string why_not_ready(node::Instant now) const;
  void serve(const std::string& service, const checkers::Value& body, node::Instant now);
  void use_disk(const checkers::Value& request, node::Instant now, node::Effects& effects);
  std::string services() const;
  void tell(const std::string& from, checkers::Value body);
  void deliver(const std::string& line, bool is_from_clock = false);
  const std::string& name() const;
  std::filesystem::path log() const;

  Cluster& cluster_;
  const int number_;
  const std::vector<std::string> command_;
  Cluster::Life life_;
  int64_t delivered_ = 0;  // messages, in this life
  std::unique_ptr<NodeProcess> process_;
  std::vector<std::string> lines_;
  Step step_;  // the current one; it stays empty unless Cluster::after_step is set
  std::map<std::pair<std::string, int64_t>, Asked> asked_;  // requests, by client and msg_id
  // What is awaited: this node's init_ok, that of all others, its topology_ok, or nothing.
  enum class Stage { kInit, kOthers, kTopology, kReady } stage_ = Stage::kInit;
  std::vector<std::string> held_;  // messages of peers that came before kTopology
  size_t held_bytes_ = 0;
  node::Effects too_early_;  // messages of the first step for nodes that start after this one; the next step sends them
  std::string instead_;      // what the node wrote in place of the awaited answer
  uint64_t lines_written_ = 0;
  node::Instant topology_sent_{0};
  bool given_up_ = false;
  std::multimap<node::Instant, std::function<void(node::Instant)>> later_;  // delayed replies of services, by due time
  std::optional<node::Instant> own_alarm_;                                  // when a timer of the program is due
  uint64_t served_ = 0;
  DiskService disk_;
  uint64_t unseen_messages_ = 0;  // messages to services and clients since take_unseen_messages()
};

}  // namespace harness::maelstrom
