// Nodes as real processes on hosts, in real time.
#pragma once

#include <expected>
#include <functional>
#include <memory>

#include "harness/base/event_loop.h"
#include "harness/base/scratch.h"
#include "harness/hosts/ssh/ssh_hosts.h"
#include "harness/run/base/hosts_thread.h"
#include "harness/session/run_error.h"
#include "harness/session/testbeds/testbed.h"
#include "harness/settings/settings.h"

namespace harness {

// How a run with these settings logs in to its hosts, and what it copies to them.
SshOptions ssh_options(const RunSettings& settings, const std::filesystem::path& logs);

class RealTestbed : public Testbed {
 public:
  // The calling process must be single-threaded, because it enters the network namespace of the local hosts. The nodes'
  // logs and the data of local nodes go to `directory`. `note` is called with warnings about hosts.
  static std::expected<std::unique_ptr<RealTestbed>, RunError> create(
      const RunSettings& settings, const System& system, const std::filesystem::path& directory,
      const std::optional<GuardScope>& plan, OnExit on_exit, const std::function<void(const std::string&)>& note);
  RealTestbed(std::unique_ptr<Hosts> hosts, const RunSettings& settings, const System& system, OnExit on_exit);

  Environment environment() override { return {loop_, *connector_, *hosts_, worker_, &loop_}; }
  void after_phases() override { keep_change_logs(); }
  void stop_nodes(std::chrono::milliseconds grace, const std::function<void()>& stopping) override;
  const FileGuard& guard() const override { return *guard_; }
  std::string why_read_only() const override {
    return is_confined_on_hosts_ ? "the nodes ran on ssh hosts" : guard_->why_read_only();
  }
  Machine* machine_of(const std::string& node) const override;
  std::vector<Listening> listening(const std::string& node) const override;

  EventLoop& loop() { return loop_; }

 private:
  void keep_change_logs() const;

  std::unique_ptr<Scratch> disks_;  // null unless the results folder cannot hold the nodes' data
  std::unique_ptr<Hosts> hosts_;
  const RealHosts* real_hosts_ = nullptr;  // the same, unless they are a test's
  const FileGuard* guard_ = &own_guard_;   // that of local hosts, or else that of the clients
  bool is_confined_on_hosts_ = false;
  EventLoop loop_;
  std::unique_ptr<Connector> connector_;
  HostsThread worker_;
};

}  // namespace harness
