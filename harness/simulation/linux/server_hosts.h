// The hosts of a run in which unmodified servers, their clients and the commands of their target file all live on
// virtual time (docs/guides/simulated-stores.md).
//
//   world.h     the loop, and the trace
//   sandbox.h   the namespaces
//   program.h   one program under harness/vtime, to whose system calls kernel.h adds
//   network.h   the links, under tcp.h and udp.h; interception.h has the faults of single messages
//   disk.h      the disk of a host
//   inspector.h stops a node for a debugger
#pragma once

#include <deque>
#include <filesystem>
#include <fstream>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/base/assertion_files.h"
#include "harness/base/subprocess.h"
#include "harness/hosts/hosts.h"
#include "harness/hosts/kind.h"
#include "harness/simulation/linux/program.h"

namespace harness::servers {

class ServerHosts : public Hosts, public Io {
 public:
  struct Setup {
    std::vector<std::string> names;
    std::filesystem::path logs;
    faults::DiskRules disk_rules = faults::DiskRules::kLinux;
    ProcessLimits limits = {};               // of each node
    std::chrono::seconds recovery_time{30};  // a restarted node that computes for longer is in an endless loop
    std::function<void(const ProcessEnd&)> on_exit;
    ImageSetup images = {};
  };
  ServerHosts(World& world, Sandbox sandbox, Setup setup);
  ~ServerHosts() override;
  std::function<void(const std::string& name)> on_output = [](const std::string&) {};  // after each write to a log

  std::string describe() const override {
    return "simulated: the store's own binaries run on virtual time, with a simulated network and disks";
  }
  const std::vector<Host>& hosts() const override { return hosts_; }
  std::string why_not(nemesis::FaultEvent::Action action) const override { return kServerHosts.why_not(action); }
  Status prepare(nemesis::FaultEvent::Action action) override {
    stalls_threads_ = stalls_threads_ || action == Action::kStallThreads;
    return Hosts::prepare(action);
  }
  nemesis::Applied apply(const nemesis::FaultEvent& event) override;
  Status start(const std::string& name, const std::vector<std::string>& argv) override;
  void prepare_upgrade(const std::string& host, const std::vector<std::string>& argv) override {
    processes_.at(host).upgraded_argv = argv;
  }
  void before_faults() override;
  void track_unsynced(const std::string& node) override { processes_.at(node).machine->disk->begin_to_log(); }
  bool is_running(const std::string& process) const override { return processes_.at(process).runs(); }
  std::vector<FileEffect> take_file_effects() override;
  std::vector<ThreadStall> take_stalls() override { return std::exchange(ended_stalls_, {}); }
  void watch(const std::function<void(const SentMessage&)>& watcher) override;
  void watch_calls(const CallWatcher& watcher) override;
  void observe(NodeObserver observer);
  void inspect(Inspector& inspector);  // before any node starts; it must outlive this object
  Status cut_power() override;
  void stop_all(std::chrono::milliseconds /*grace*/) override { (void)cut_power(); }

  // These act on the host of the clients.
  Loop& loop() override { return world_; }
  std::unique_ptr<Watch> watch(int descriptor, Ready ready, Loop::Call call) override;
  std::expected<Fd, int> connect(const sockaddr_in& address) override;
  int connect_error(const Fd& socket) override { return tcp_.find(inode_of_socket(socket))->error; }
  Started start(const std::vector<std::string>& argv, const Subprocess::Options& options) override;

  // Something that a node or sidecar asked for under load, as the first of them, and did not get.
  struct Denial {
    std::string process, what;
    std::chrono::nanoseconds time;  // since the main phase began
  };
  const std::vector<Denial>& denials() const { return denials_; }
  // A program that cannot do without something shows that within this time.
  static constexpr std::chrono::seconds kTimeToStumble{1};

  std::filesystem::path assertions() const { return sandbox_.own_path(kAssertionsFolder); }  // as the harness sees it
  const FileGuard& guard() const { return sandbox_.guard(); }
  std::vector<std::filesystem::path> data_folders() const;                                   // as the harness sees them
  Status run_tar(size_t node, std::vector<std::string> arguments, const Fd& archive) const;  // as in Testbed
  std::vector<Endpoint> listening(const std::string& node) const {
    return tcp_.listening(processes_.at(node).machine->ip);
  }
  std::filesystem::path image_places() const { return sandbox_.own_path(kPlacesFolder); }
  std::vector<ProtectedPath> protected_paths() const;  // those of the guard, and those on the disks

 private:
  using Action = nemesis::FaultEvent::Action;
  struct Machine {
    uint32_t ip;
    std::unique_ptr<Disk> disk = nullptr;
    sim::Clock clock = {};
    std::optional<std::chrono::nanoseconds> lost_power = {};  // what `clock` showed when that last happened
  };
  // A node or a sidecar.
  struct Process {
    Machine* machine = nullptr;
    std::vector<std::string> argv, upgraded_argv;
    Fd log;
    PipeEnds output;
    std::unique_ptr<Watch> readable;
    std::string unfinished_line;
    std::unique_ptr<servers::Program> program;
    uint64_t stalls = 0;                                        // since the last `resume-threads`
    std::vector<std::pair<Instant, ThreadStall>> first_stalls;  // of those, each with its time

    bool runs() const { return program && !program->has_ended(); }
  };

  std::unique_ptr<servers::Program> make_program(const std::string& name, Machine& machine);
  uint64_t seed_for(const std::string& name);
  Status open_log(const std::string& name);
  Inspection inspection_of(const std::string& name);
  void copy_to_logs(const std::string& name);
  bool note_withheld(const std::string& name, const std::string& what);
  void note_removal(const std::string& path);
  void note_stall(const std::string& node, const vtime::Stall& stall);
  uint64_t end_stalls(const std::string& node);  // returns how many there were
  void add_to_timeline(const std::string& who, const std::string& line);
  Status restart(const std::string& name);
  void report_end(const std::string& name);
  uint64_t kill(const std::string& name);
  Status apply_to_node(const nemesis::FaultEvent& event, const std::string& node, nemesis::Measurements& measured);
  std::set<Network::Link> links_of(const nemesis::FaultEvent& event) const;

  World& world_;
  const Sandbox sandbox_;
  const Setup setup_;
  Network network_;
  Tcp tcp_;
  Udp udp_;
  std::vector<Host> hosts_;
  std::deque<Machine> machines_;
  Machine clients_{Network::kClients};
  const std::shared_ptr<SocketUser> harness_;
  std::ofstream timeline_;                  // the logs of all nodes, and the faults
  std::map<std::string, uint64_t> starts_;  // by the name of the program
  std::set<std::string> withheld_;
  std::vector<Denial> denials_;
  std::set<std::string> refused_removals_;
  std::optional<Instant> main_began_;
  bool stalls_threads_ = false;  // at some time in this run
  std::vector<ThreadStall> ended_stalls_;
  NodeObserver observer_;
  CallWatcher call_watcher_;  // also calls the observer
  Inspector* inspector_ = nullptr;
  std::vector<servers::Program*> programs_;
  std::map<std::string, Process> processes_;
};

}  // namespace harness::servers
