// The hosts of a run, one for each node: where a node lives, how it is started and stopped, and the faults that can be
// applied to it. They are real (real_hosts.h) or simulated (harness/simulation/world/sim_hosts.h).
#pragma once

#include <chrono>
#include <cstdint>
#include <expected>
#include <filesystem>
#include <functional>
#include <string>
#include <vector>

#include "harness/hosts/injector/file_effect.h"
#include "harness/hosts/machine.h"
#include "harness/hosts/thread_stalls.h"
#include "nemesis/fault_target.h"

namespace harness {

struct SentMessage {
  nemesis::Cut link;
  std::string type;
  bool is_cut = false;  // a partition drops it
};

struct Host {
  std::string name;   // n1, n2, …
  std::string ip;     // reachable from this process and from the other nodes
  uint16_t port = 0;  // where the host's node should listen on `ip`
  // A port on 127.0.0.1, through which programs outside the run's network namespaces can reach the node. It is 0 if
  // such programs can reach `ip` directly.
  uint16_t outside_port = 0;
  int listen_fd = -1;               // the socket behind outside_port; the node inherits it under this number
  std::filesystem::path directory;  // on the host, for the node's data; survives kill and restart
  std::filesystem::path log;        // on the harness's machine: standard output and error of the node
  std::filesystem::path changes;    // path on the host of the node's change log; empty: no change log
  // The address at which the node's storage server (its storage backend, as a separate process) should listen.
  std::string storage_ip;
  uint16_t storage_port = 0;
  std::filesystem::path storage_log;  // on the harness's machine
  std::filesystem::path assertions;   // the folder for assertion_variable(), as programs see it; may be empty
  std::string password;  // for the debug commands of a built-in node that other machines can reach; else empty
};

// Returns the process name of a host's storage server, such as "n1-storage". The node's process has the host's name,
// such as "n1".
inline std::string storage_of(const std::string& host) { return host + "-storage"; }
inline std::vector<std::string> with_storage_servers(const std::vector<std::string>& nodes) {
  std::vector<std::string> processes = nodes;
  for (const std::string& node : nodes) processes.push_back(storage_of(node));
  return processes;
}

class Hosts : public nemesis::FaultTarget {
 public:
  // Returns a description for people, such as "rootless: user namespace, 5 network namespaces, iptables-nft".
  virtual std::string describe() const = 0;
  virtual const std::vector<Host>& hosts() const = 0;

  // Prepares for a fault action that the run will use later. Call it before nodes start. The error says why the action
  // is impossible.
  virtual Status prepare(nemesis::FaultEvent::Action action) {
    const std::string why = why_not(action);
    return why.empty() ? Status() : std::unexpected(why);
  }
  // Starts a node or a storage server by its name (argv[0] is a path), and remembers the command for restarts.
  virtual Status start(const std::string& process, const std::vector<std::string>& argv) = 0;
  // Sets the command that a node runs after the action `upgrade`.
  virtual void prepare_upgrade(const std::string& /*host*/, const std::vector<std::string>& /*argv*/) {}
  // Call it when the cluster is ready, before the first fault. What nodes have written until then counts as synced.
  virtual void before_faults() {}
  // Lets a power cut before that time undo what this node writes from now on. Only hosts with crash points can.
  virtual void track_unsynced(const std::string& /*node*/) {}
  // What faults have done to files since the last call, as far as these hosts can see that.
  virtual std::vector<FileEffect> take_file_effects() { return {}; }
  // The stalls of the nodes for which the action `resume-threads` has just ended them; of many, only the first.
  virtual std::vector<ThreadStall> take_stalls() { return {}; }
  // Only hosts that can do the action `terminate` need this.
  virtual bool is_running(const std::string& /*process*/) const { return false; }
  // The processes that have ended since the last call. Simulated hosts report ends by a callback instead.
  virtual std::vector<ProcessEnd> reap() { return {}; }
  // The node that sends most at present, if these hosts can see that; else "".
  virtual std::string busiest() const { return ""; }
  // Sets the function that is called when a node sends another a message, if these hosts can see that. Null ends it.
  virtual void watch(const std::function<void(const SentMessage&)>& /*watcher*/) {}
  // The same for the crash points that nodes reach. If the function returns true, that node makes
  // no further system call.
  using CallWatcher = std::function<bool(const std::string& node, const nemesis::CrashPoint&)>;
  virtual void watch_calls(const CallWatcher& /*watcher*/) {}
  // Kills all nodes and storage servers at once.
  virtual Status cut_power() = 0;
  // Heals the network, then ends the nodes, then their storage servers. Each process gets SIGTERM, and SIGKILL after
  // `grace`. The destructor, in contrast, kills all processes at once.
  virtual void stop_all(std::chrono::milliseconds grace) = 0;
};

// Sees what the processes of a simulated database do. Each function may be null, and only the last changes the run.
// `on_call` leaves out what nodes send each other.
struct NodeObserver {
  std::function<void(const std::string& node, const nemesis::CrashPoint&)> on_call = nullptr;
  std::function<bool(const FileEffect&)> spares = nullptr;  // true keeps a fault from having this effect
};

}  // namespace harness
