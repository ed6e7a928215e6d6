// A Machine on another host. It forwards calls to the host's agent, uploads the files that commands name, and downloads
// logs while they grow. The requests for logs also serve as heartbeats, for both the agent and the harness.
#pragma once

#include <atomic>
#include <cstdint>
#include <filesystem>
#include <future>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <thread>
#include <vector>

#include "harness/hosts/agent/agent_machine.h"
#include "harness/hosts/ssh/login.h"
#include "harness/hosts/ssh/shipping.h"

namespace harness {

class SshMachine : public Machine {
 public:
  struct Options {
    std::string name;                            // the node's name: "n1"
    std::string label;                           // for messages: "db1 (n1)"
    std::filesystem::path logs;                  // the folder on this machine that logs are copied to
    std::vector<std::filesystem::path> shipped;  // files and folders that may be copied to the host
    std::chrono::milliseconds lease;
  };
  SshMachine(std::unique_ptr<SshLogin> login, Options options);
  ~SshMachine() override;  // copies the rest of the logs, and waits until the host is clean

  std::string folder() const override { return agent_.folder(); }
  // If the host has no program at the path argv[0], the program is searched for by its file name.
  Result<void> start(const std::string& process, const Words& argv) override;
  Result<uint64_t> signal(const std::string& process, Signal signal) override { return agent_.signal(process, signal); }
  Result<void> finish(const std::string& process, std::chrono::milliseconds grace) override {
    return agent_.finish(process, grace);
  }
  Result<pid_t> pid(const std::string& process) override { return agent_.pid(process); }
  // Before it reports a process's exit, it downloads the rest of that process's log.
  std::vector<ProcessEnd> reap() override;
  Result<std::string> run(const Words& argv, const std::string& input = "") override;
  Result<void> put(const std::string& path, const std::string& content, bool executable = false) override {
    return agent_.put(path, content, executable);
  }
  Result<std::string> fetch(const std::string& path, uint64_t offset) override { return agent_.fetch(path, offset); }
  Result<Listener> listener(const std::string& ip, uint16_t port) override { return agent_.listener(ip, port); }
  Result<std::vector<int>> try_routes(const Routes& routes, uint16_t port, std::chrono::milliseconds limit) override {
    return agent_.try_routes(routes, port, limit);
  }

  // How far the host's clocks are ahead of this machine's. The measurement is accurate to half a round trip.
  struct ClockOffsets {
    std::chrono::nanoseconds steady{0};
    std::chrono::nanoseconds wall{0};
  };
  Result<ClockOffsets> measure_clocks();

  Result<void> confine_nodes(const std::vector<std::filesystem::path>& may_change);  // see agent/agent.h
  // From now on nodes get files for their assertions, which are copied to the folder of that name beside the logs.
  Result<void> collect_assertions();

  // ---- The functions of agent/network.h, on the host.
  Result<std::set<std::string>> addresses();
  Result<void> listen(const std::string& address, uint16_t port);
  Result<void> stop_listening();

 private:
  void follow(const std::string& file);
  std::optional<uint64_t> copy_back(const std::string& file, uint64_t offset);
  void copy_logs();
  void copy_change_log();
  void follow_assertions();
  void copy_logs_until(std::future<void> stopped);

  const Options options_;
  const std::unique_ptr<SshLogin> login_;
  const std::shared_ptr<AgentLink> link_;
  AgentMachine agent_;
  Shipping shipping_;
  std::atomic<bool> collects_assertions_ = false;
  std::mutex copying_;                      // guards copied_, settled_changes_ and the local logs
  std::map<std::string, uint64_t> copied_;  // how many bytes have been copied of each file in folder(), by its name
  uint64_t settled_changes_ = 0;            // the length of the change log's prefix that is final and already copied
  std::promise<void> stop_;
  std::thread copier_;
};

}  // namespace harness
