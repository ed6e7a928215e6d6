// A store under test. A new store states its Traits and implements two functions: how a node is started, and how an
// operation becomes requests. Everything else is optional.
//
//   class Valkey : public System {
//    public:
//     Valkey() : System({.name = "valkey", .capabilities = {Capability::kBlackBox}, .data = {"set"}, .nodes = 1}) {}
//     Launch launch(const ClusterSettings&, const std::vector<Host>& hosts, size_t i) const override {
//       return {redis_command("valkey-server", {hosts[i].ip, hosts[i].port, hosts[i].directory, "always"})};
//     }
//     std::unique_ptr<Script> script(const workloads::Operation& op) const override { return redis_script(op); }
//   };
//
// all.cc lists the stores. Most need no C++, only a target file (docs/guides/targets.md).
#pragma once

#include <chrono>
#include <cstdint>
#include <expected>
#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "checkers/history.h"
#include "harness/hosts/hosts.h"
#include "harness/systems/capabilities.h"
#include "harness/systems/cluster_settings.h"
#include "harness/systems/procedure.h"
#include "harness/systems/script.h"
#include "nemesis/nemesis.h"
#include "workloads/workload.h"

namespace harness {

class Connector;
class Dumps;
class Inspector;
class Io;
class Membership;
class RingLayout;
class Routing;
struct ImageSetup;

// The facts about a store that no setting changes.
struct Traits {
  std::string name;
  std::vector<Capability> capabilities = {};
  // The workloads that the store supports. A data type, such as counter or register, stands for all workloads of that
  // type.
  std::vector<std::string> data = {};

  // The defaults of a run, with the store's guarantees.
  ClusterSettings settings = ClusterSettings::declaring({});
  // Per-workload replacements for `settings`, for a store whose guarantees differ by workload. The keys are elements of
  // `data`.
  std::map<std::string, ClusterSettings> settings_by_workload = {};
  int nodes = 5;
  int spare_hosts = 0;                       // for the nodes that a user adds in the dashboard of `harness up`
  std::string_view diskless = "this store";  // how errors name the store when it keeps nothing on a disk

  bool starts_one_by_one = false;                   // each node starts when the one before it is ready
  bool serves_outside = false;                      // redis-cli reaches a node at Host::outside_port
  std::chrono::milliseconds starts_within{30'000};  // the time that a node has to get ready, also after a restart
  std::chrono::milliseconds stops_within{2'000};    // from SIGTERM to SIGKILL; 0: SIGKILL at once
  std::chrono::milliseconds settles_within{0};      // the time from the last fault until all nodes show the same data
  std::chrono::milliseconds repairs_within{0};      // replicas whose dumps still differ then get this much longer
  std::vector<Request> greeting = {};               // setup commands, sent first on every connection

  // The default of --convergence-limit, if it is not `settles_within`, and the least value that the flag may have.
  std::optional<std::chrono::milliseconds> convergence_limit = std::nullopt;
  std::chrono::milliseconds min_convergence_limit{0};
  int min_dumped_replicas = 2;  // with fewer replicas of a key, a run takes no dumps

  // Those of the flags replicas, read-quorum, write-quorum, merge and storage that reach the programs of an external
  // store.
  std::vector<std::string> passed_flags = {};
  bool speaks_http = false;                    // to the harness itself, without a client program
  bool has_leader = false;                     // the store can say who leads, or else Hosts::busiest does
  std::vector<std::string> log_findings = {};  // a node's log line that contains one of these texts is a violation
  std::filesystem::path folder = {};           // that of the target file
  std::vector<std::filesystem::path> may_change = {};  // what nodes may remove and overwrite besides their data
  std::shared_ptr<const ImageSetup> images = nullptr;  // if nodes or clients run from container images
  // The commands that draw and judge the operations of the workload `custom`.
  std::vector<std::string> workload_program = {}, model_program = {};
  // The operations of that workload which a healthy system may go on refusing. Unset if the target file does not say.
  std::optional<std::vector<std::string>> may_fail = {};
  std::vector<std::string> never_logged = {}, sometimes_logged = {};  // regular expressions for lines of logs
  enum class Integrity {
    kNone,
    kStopped,
    kRunning
  } integrity = Integrity::kNone;           // the nodes during Launch::integrity
  bool has_old_version = false;             // see Launch::old_node
  int max_value_bytes = 0;                  // the longest string that the store accepts; 0 if that is unknown
  std::chrono::milliseconds max_outage{0};  // the longest time for which a node may be away; 0 if that is unknown
  std::optional<bool> survives_wrong_clocks = {};  // unset if the store does not say

  // The optional interfaces of a store. The objects must outlive the System.
  const Dumps* dumps = nullptr;
  const Membership* membership = nullptr;
  const Routing* routing = nullptr;
  const RingLayout* ring = nullptr;
  const Inspector* inspector = nullptr;
};

// The commands of a fault that a target file defines, for one node. Each command line may be empty.
struct CustomCommands {
  std::vector<std::string> begin = {};
  std::vector<std::string> end = {};
  bool wipes_node = false;  // the node's disk is wiped after the command `begin` has run
  // If not empty, this command line replaces Launch::node when the node restarts after the fault.
  std::vector<std::string> restart = {};
};

// The command lines for one host. Only `node` is required.
struct Launch {
  using Words = std::vector<std::string>;
  Words node;
  Words storage = {};  // the node's storage server, which faults can kill separately
  Words sidecar = {};  // a helper process that no fault touches; ignored if `storage` is set
  Words ready = {};    // repeated until it succeeds, which means that the node is ready
  // The command that joins the nodes into a cluster. It runs for the first host only, and is repeated until it
  // succeeds.
  Words initialise = {};
  Words is_leader = {};  // succeeds if the node is the leader
  // Each is repeated until it succeeds, which means that the node has joined the cluster, or left it.
  Words join = {}, leave = {};
  Words old_node = {};                                // replaces `node` until the action `upgrade`
  Words integrity = {};                               // succeeds if the node's data is intact
  Words rules = {};                                   // runs for the first host only (run/phases/rules.h)
  std::map<std::string, Words> jobs = {};             // by role; they too are taken from the first host
  std::map<std::string, CustomCommands> faults = {};  // the commands of each custom fault, keyed by its name
};

std::string quote_answer(const Reply& reply);  // "its answer was …"

// A request that probes a node, and a predicate on its reply.
struct Question {
  Request request;
  std::function<bool(const Reply&)> is_yes;
  std::function<bool(const Reply&)> is_served = nullptr;  // if a refusal is a yes, too: true if the reply is none
  std::string (*explain)(const Reply&) = quote_answer;  // says why the node is not ready, given a reply that is no yes
  const Question* next = nullptr;                       // is asked after a yes, and needs a yes too
  // The epoch of the node's routing table, given the last yes. A node is not ready while another has a newer table.
  uint64_t (*epoch)(const Reply&) = [](const Reply&) { return uint64_t{0}; };
};

class System {
 public:
  virtual ~System() = default;

  const Traits& traits() const { return traits_; }
  std::string_view name() const { return traits_.name; }
  bool can(Capability capability) const;
  // Returns the default settings for this workload, including the store's consistency guarantees.
  const ClusterSettings& settings_for(const std::string& workload) const;
  // Checks that the store can run this workload with these settings. The error says what the store cannot accept, and
  // what it would accept.
  std::expected<void, std::string> check(const ClusterSettings& settings, const std::string& workload, int nodes) const;
  // Corrects settings that flags have asked for, and that mean something else for this store.
  virtual void adjust(ClusterSettings& /*settings*/) const {}

  virtual Launch launch(const ClusterSettings& settings, const std::vector<Host>& hosts, size_t index) const = 0;
  virtual std::unique_ptr<Script> script(const workloads::Operation& operation) const = 0;

  // How the store is tested. The default suits a store of which only the guarantees are known.
  virtual Procedure procedure(const ClusterSettings& settings) const;
  // Removes from an operation what the store cannot be told, before it is recorded. By default only a removal from a
  // cart can name the additions that its client saw.
  virtual void adapt(workloads::Operation& operation) const;
  // Called if a node answers with bytes that its protocol does not have. By default the operation ends with a malformed
  // answer. Without a completion, the script treats the answer as lost.
  virtual std::optional<Completion> on_garbled(const workloads::Operation& operation, const std::string& why) const;

  // How clients reach the nodes: by default RESP over TCP.
  virtual std::unique_ptr<Connector> connector(Io& io, const std::vector<Host>& hosts,
                                               const ClusterSettings& settings) const;
  // Returns the probe for whether a node answers at all. The default is PING.
  virtual Question ping() const;
  // Returns the probe for whether a node is ready to serve. `calm` is the time since the last fault ended. The default
  // is ping().
  virtual Question ready(std::chrono::milliseconds calm) const;
  // Returns the probe for whether a node is the leader, if the store has one. It replaces Launch::is_leader.
  virtual std::optional<Question> leads() const { return std::nullopt; }
  // Returns requests that test whether a node serves reads and writes, using the unused key `key`. They must succeed at
  // every node after the faults have ended. By default there are none.
  virtual std::vector<Request> probe_requests(const std::string& key) const;

  // Returns an error if these faults would void all guarantees that the store gives with these settings. `kill_targets`
  // is the value of the flag --kill.
  virtual std::expected<void, std::string> check_faults(const ClusterSettings& settings,
                                                        const std::vector<std::string>& nemeses,
                                                        const std::string& kill_targets) const;
  // describe() returns the settings for reports, as pairs of label and text. The first text completes the phrase "5
  // nodes of NAME, …". By default that text names the store's consistency guarantees.
  struct Setting {
    std::string label, text;
    bool is_detail = false;  // shown only with --verbose
  };
  using Description = std::vector<Setting>;
  virtual Description describe(const ClusterSettings& settings, DataType data) const;
  // Adds the store's own settings to the first record of the history.
  virtual void record(const ClusterSettings& settings, checkers::TestInfo& test) const;

 protected:
  explicit System(Traits traits) : traits_(std::move(traits)) {}
  // The store-specific checks, which check() calls.
  virtual std::expected<void, std::string> check_settings(const ClusterSettings& settings, DataType data,
                                                          int nodes) const;

  Traits traits_;
};

}  // namespace harness
