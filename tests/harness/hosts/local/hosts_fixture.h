// A test fixture that creates real hosts, and runs a small test program (parrot.cc) on each.
//
// Creating hosts permanently changes the namespaces of the calling process, so every test runs in its own child
// process.
#pragma once

#include <gtest/gtest.h>

#include <chrono>
#include <filesystem>
#include <functional>
#include <memory>
#include <ostream>
#include <string>
#include <vector>

#include "harness/base/system_calls.h"
#include "harness/hosts/local/local_hosts.h"

namespace harness {
void PrintTo(LocalHosts::Way way, std::ostream* out);  // for the names of tests
}

namespace harness::hosts_test {

using Action = nemesis::FaultEvent::Action;

constexpr std::chrono::seconds kTimeout{10};

// Runs `body` in a forked child; its failed assertions fail the test.
void in_child_process(const std::function<void()>& body);

// Waits until the condition is true, up to a time limit.
bool eventually(const std::function<bool()>& condition);

// A temporary directory that is removed after the test.
class ScratchDirectory {
 public:
  ScratchDirectory();
  ~ScratchDirectory();
  const std::filesystem::path& path() const { return path_; }

 private:
  std::filesystem::path path_;
};

// Returns the state letter from /proc/PID/stat: R, S, T … Returns '-' if the process does not exist or is a zombie.
char process_state(pid_t pid);

class Parrots {
 public:
  // Creates the hosts, starts the test program (parrot.cc) on each, and waits until all of them answer.
  Parrots(LocalHosts::Way way, int count, const std::filesystem::path& directory);

  LocalHosts& hosts() { return *hosts_; }
  // Injects a fault on these nodes. Its measured effect is then available from measured().
  Status apply(Action action, std::vector<std::string> nodes);
  const nemesis::Measurements& measured() const { return measured_; }
  Status cut(std::vector<nemesis::Cut> cuts);  // an empty list heals the network
  Firewall& firewall() { return *hosts_->sites().front().firewall; }
  const Host& host(const std::string& name) const;
  std::vector<std::string> command_of(const Host& host) const;

  // Sends a request to the test program on host `name`. Returns the answer, or an empty string if no answer comes
  // within `timeout`.
  std::string ask(const std::string& name, const std::string& request, std::chrono::milliseconds timeout = kTimeout);
  bool answers(const std::string& name) { return ask(name, "hello") == "hello from " + name; }

  // Makes host `from` send the datagram `word` to host `to`, and waits until it has been sent.
  void tell(const std::string& from, const std::string& to, const std::string& word);
  bool eventually_heard(const std::string& name, const std::string& words);

 private:
  std::unique_ptr<LocalHosts> hosts_;
  nemesis::Measurements measured_;
};

// Returns the ways of creating namespaces that this user is allowed to use. Each test runs once for each way.
std::vector<LocalHosts::Way> ways_with_namespaces();
std::string name_of_way(const testing::TestParamInfo<LocalHosts::Way>& info);

}  // namespace harness::hosts_test
