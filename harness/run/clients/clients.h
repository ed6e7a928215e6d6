// The clients of a run: `concurrency` workers, each with at most one operation in progress. The class Operations
// (operations.h) decides what they send and to which node. A worker contacts another node only to retry or to follow a
// redirect.
//
// Each worker has a process id in the history. An operation with an unknown outcome (`info`) may still take effect
// later, so its worker continues under a new process id (old id + concurrency). Thus no process ever has two operations
// in progress.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "harness/base/loop.h"
#include "harness/run/base/recorder.h"
#include "harness/run/base/roster.h"
#include "harness/run/clients/cut_answers.h"
#include "harness/run/clients/final_reads.h"
#include "harness/run/clients/operations.h"
#include "harness/run/clients/routes.h"
#include "harness/systems/connection.h"
#include "harness/systems/system.h"
#include "workloads/workload.h"

namespace harness {

class Clients {
 public:
  struct Options {
    int concurrency = 10;
    int64_t first_process = 0;
    ClusterSettings cluster = {};    // its quorums and its mode are recorded with each operation
    const Roster* roster = nullptr;  // the nodes that clients may ask; null: all nodes
    bool client_driven = false;      // send each operation directly to a replica of its key (Routing)
    // Called for every acknowledged write. `nodes` are the nodes that acknowledged it, according to the reply. `event`
    // is the index of the acknowledgement in the history.
    std::function<void(const checkers::List& nodes, int64_t event)> acknowledged = nullptr;
    // True if a fault may have ended the node's process since that time.
    std::function<bool(const std::string& node, SteadyClock::time_point)> killed_since = nullptr;
  };
  struct Counts {
    int64_t sent = 0;  // how many operations were invoked
    int64_t ok = 0;
    int64_t fail = 0;
    int64_t info = 0;
    int64_t acknowledged = 0;  // the writes among `ok`
    int64_t done() const { return ok + fail + info; }
  };

  Clients(Loop& loop, Connector& connector, const System& system, const std::vector<Host>& hosts,
          workloads::Workload& workload, Operations& operations, Recorder& recorder, Options options);
  ~Clients();
  Clients(const Clients&) = delete;
  Clients& operator=(const Clients&) = delete;

  // Begins the main phase: every worker sends its operations when they are due, until stop().
  void start();
  // Adds a line that is due now to the operations, which must be ListedOperations.
  void append(const nemesis::OperationEvent& line);
  std::function<void(int client, const checkers::Event& completion)> on_completion;  // may be empty
  // Stops sending new operations. Operations in progress may still finish.
  void stop();
  // Ends the operations in progress now. Script::give_up() decides the outcome of each.
  void abandon(const std::string& why);
  bool running() const { return running_; }
  bool idle() const { return open_ == 0 && waiting_ == 0; }

  // Reads each key through every node (final_reads.h), as fast as possible. idle() is true when all reads are done. A
  // key is read again if a read returned only a part of its value, as with a queue. `observer` is called as each read
  // ends. If `only_through` is set, no other node is asked.
  void final_reads(const std::vector<std::string>& keys, FinalReads::Observer observer = nullptr,
                   std::optional<size_t> only_through = {});
  // Returns the keys whose final read no node answered, except keys that a correct store may refuse to read.
  std::vector<std::string> unanswered() const;
  // True if some node has carried out no operation since it was killed.
  bool has_unproven_node() const;

  // Binds and begins an operation that is marked `quiet` or `tour`. It goes to this node, and to another only by a
  // redirect. The clients must be idle. When they are idle again, single_result() says how it ended.
  void begin_single(workloads::Operation operation, size_t node);
  struct SingleResult {
    Completion completion;
    size_t node = 0;  // the one that was asked last
    bool quiet = false;
  };
  const SingleResult& single_result() const { return single_result_.value(); }

  const Counts& counts() const { return counts_; }
  // The time of the first invocation, or a zero time point if there was none.
  SteadyClock::time_point first_sent() const { return first_sent_; }

  // A node answers -TIMEOUT at the deadline of a request. The client waits this much longer, to receive that answer.
  static constexpr std::chrono::milliseconds kReplyGrace{250};
  // The time limit for one operation, including all retries, as a multiple of the request timeout.
  static constexpr int kTimeoutsPerOperation = 3;
  // A worker waits this long after an operation that could not be sent. Without the pause, the worker would fill the
  // history with refusals.
  static constexpr std::chrono::milliseconds kPauseAfterRefusal{100};

 private:
  struct Worker;

  bool takes_part(size_t node) const { return options_.roster == nullptr || options_.roster->has(hosts_[node].name); }
  size_t taking_part() const;  // how many nodes currently take part in the run
  // Returns `node` if it currently takes part in the run, else the next node that does.
  size_t node_from(size_t node) const;
  void plan_next(Worker& worker, bool refused);
  void next(Worker& worker);
  // Records the invocation of `operation` and sends it to `node`. With client-driven routing, `epoch` is the epoch of
  // the routing table that chose the node.
  void begin(Worker& worker, workloads::Operation operation, size_t node, std::optional<uint64_t> epoch = {});
  void send(Worker& worker);
  std::string_view why_cut(const Worker& worker, const Reply& reply);  // empty if the reply is whole
  void answered(Worker& worker, const Connection::Outcome& outcome);
  void follow(Worker& worker, const std::string& redirect);
  void another_attempt(Worker& worker);
  void note_attempt(Worker& worker, std::string_view outcome, const std::string& error);
  void finish(Worker& worker, const Completion& completion);
  void wait(Worker& worker, SteadyClock::time_point until);
  void next_final_read(Worker& worker);
  void after_final_read(Worker& worker, const Completion& completion, bool timed_out);
  // The result has room for `more` further fields.
  checkers::Map operation_fields(const workloads::Operation& operation, size_t node, size_t more) const;

  Loop& loop_;
  Connector& connector_;
  const System& system_;
  const std::vector<Host>& hosts_;
  workloads::Workload& workload_;
  Operations& operations_;
  Recorder& recorder_;
  const Options options_;
  const checkers::Value mode_;          // all events share this string
  std::vector<checkers::Value> names_;  // likewise, the name of each host
  const std::vector<Request> greeting_;
  const Routing* const routing_;    // null unless clients send operations directly to a key's replicas
  std::unique_ptr<Routes> routes_;  // null unless clients send operations directly to a key's replicas
  std::vector<std::unique_ptr<Worker>> workers_;
  // The nodes through which final reads are made: those that are currently in the cluster. Unused spare hosts are left
  // out, so that a replay with fewer spare hosts makes the same final reads.
  std::vector<size_t> final_nodes_;
  FinalReads::Observer observer_;
  std::vector<SteadyClock::time_point> last_served_;  // by node: when its latest successful operation began
  std::optional<FinalReads> final_reads_;             // empty before the final reads, and when they are abandoned
  std::optional<SingleResult> single_result_;         // empty before the first begin_single()
  bool running_ = false;
  int64_t open_ = 0;
  int64_t waiting_ = 0;  // workers whose timer is armed to send an operation
  Counts counts_;
  CutAnswers cut_answers_;
  SteadyClock::time_point first_sent_;
};

// Returns the index of the host that a redirect points to. `name` is a host name or an address. The port need not
// match, because a node may know only its leader's peer port and not the client port.
std::optional<size_t> host_named(const std::vector<Host>& hosts, const Traits& store, const std::string& name);

}  // namespace harness
