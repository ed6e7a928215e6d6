// Owns the environment of a session: real processes (real_testbed.h) or a simulated world (simulated_testbed.h,
// server_testbed.h).
#pragma once

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <fstream>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "checkers/history.h"
#include "harness/hosts/guard/file_guard.h"
#include "harness/run/base/environment.h"
#include "harness/session/run_error.h"
#include "harness/simulation/maelstrom/said.h"

namespace node {
struct Persist;
}

namespace harness {

namespace maelstrom {
class Cluster;
}
namespace servers {
struct Inspector;
}

class Testbed {
 public:
  using OnExit = std::function<void(const ProcessEnd&)>;  // called on the loop for every process that ends

  virtual ~Testbed() = default;

  virtual Environment environment() = 0;
  // Returns the path of each process's log file, keyed by the process's name as given in ProcessEnd.
  const std::map<std::string, std::filesystem::path>& logs() const { return logs_; }
  // The folder of harness/base/assertion_files.h, or "".
  const std::filesystem::path& assertions() const { return assertions_; }
  // A simulated testbed calls this as soon as a process may have written to its log, before virtual time goes on.
  std::function<void(const std::string& process)> on_output = [](const std::string&) {};
  // Why a node crashed, if the testbed knows more than its log says.
  virtual std::optional<std::string> last_words(const std::string& /*node*/) { return std::nullopt; }

  // True if the run has used up its work budget (harness/simulation/world/budget.h). The run then ends, and the history
  // so far is checked.
  virtual bool over_budget() const { return false; }
  // Why the nodes cannot run on this testbed at all, or empty. If there is a reason, the run ends without a verdict.
  virtual std::string_view refusal() const { return {}; }
  // Something that the simulated world lacks, and that a node first wanted under load: "n1 asked for IPv6". Or "".
  virtual std::string withheld(const checkers::History& /*history*/) const { return ""; }
  // A line to append to the error if the nodes do not start, with its line break before it. Or "".
  virtual std::string advice_for_failed_start() const { return ""; }

  // Which limit on their messages the programs have exceeded: that for the whole run, or that for one step. Or "".
  virtual std::string runaway() const { return ""; }
  // Why an answer of a program could not be understood, or "".
  virtual std::string malformed_answer() const { return ""; }

  // The work of the run, as far as the testbed counts it.
  struct Work {
    uint64_t events = 0;     // how many steps the nodes took
    uint64_t messages = 0;   // how many messages programs sent through the harness
    double budget_used = 0;  // the highest fraction of any limit of the work budget
    std::map<std::string, std::string> wrappers =
        {};                    // scripts that only started a program of the same name, with that
    bool has_threads = false;  // under load, several threads or processes of one node made system calls
  };
  virtual Work work() const { return {}; }
  // Reports each write of a built-in node to its simulated disk.
  virtual void watch_disks(const std::function<void(const node::Persist&)>& /*watcher*/) {}
  virtual void observe(const NodeObserver& /*observer*/) {}   // only a testbed of simulated databases can
  virtual maelstrom::Cluster* programs() { return nullptr; }  // null unless the harness carries the nodes' messages
  // Only the nodes of a target file, in the simulator, report to it. Call it before they start.
  virtual void inspect(servers::Inspector& /*inspector*/) {}

  // What protects the machine's files from the nodes, and the paths that it has protected so far.
  virtual const FileGuard& guard() const { return own_guard_; }
  virtual std::string why_read_only() const { return guard().why_read_only(); }
  virtual std::vector<ProtectedPath> protected_paths() const { return guard().protected_paths(); }

  // The harness's path to the root folders of programs that run from images (harness/hosts/images/roots.h).
  const std::filesystem::path& image_places() const { return image_places_; }
  // The harness's paths to the nodes' {data}; none unless the nodes are programs on this machine.
  const std::vector<std::filesystem::path>& data_folders() const { return data_folders_; }
  // Runs tar in the {data} of a simulated server, in real time. `archive` is both its input and its output.
  virtual std::expected<void, std::string> run_tar(size_t /*node*/, const std::vector<std::string>& /*arguments*/,
                                                   const Fd& /*archive*/) {
    return std::unexpected(std::string("these nodes are not simulated servers"));
  }
  virtual Machine* machine_of(const std::string& /*node*/) const { return nullptr; }  // only real nodes have one
  // The TCP ports on which the host of a target file's node accepts connections.
  struct Listening {
    uint16_t port;
    bool only_on_loopback;
  };
  virtual std::vector<Listening> listening(const std::string& /*node*/) const { return {}; }

  // Of a simulated world: the hash of all events, what programs have sent (or null), and the file of --trace.
  virtual std::optional<uint64_t> trace_hash() const { return std::nullopt; }
  virtual const std::vector<maelstrom::Said>* said() const { return nullptr; }
  std::ofstream& trace() { return trace_; }

  // Called after the last phase, while the nodes still run.
  virtual void after_phases() {}
  // Stops all node processes. First reports those that have already exited, then calls `stopping`, then ends the rest.
  virtual void stop_nodes(std::chrono::milliseconds grace, const std::function<void()>& stopping) {
    stopping();
    environment().worker.run_and_wait([grace](Hosts& hosts) { hosts.stop_all(grace); });
  }
  // broken_rules() returns the invariants that nodes violated, and closing_events() returns counts of messages. Both
  // are appended to the history when the run ends.
  virtual std::vector<checkers::NodeExit> broken_rules() const { return {}; }
  virtual std::vector<checkers::Event> closing_events() { return {}; }

 protected:
  void add_logs_of(const Hosts& hosts) {
    for (const Host& host : hosts.hosts()) {
      logs_[host.name] = host.log;
      logs_[storage_of(host.name)] = host.storage_log;
    }
  }

  std::map<std::string, std::filesystem::path> logs_;
  std::filesystem::path assertions_, image_places_;
  std::vector<std::filesystem::path> data_folders_;
  std::ofstream trace_;
  FileGuard own_guard_;
};

}  // namespace harness
