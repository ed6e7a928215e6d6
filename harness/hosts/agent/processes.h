// The long-lived processes of an agent, by name: nodes, storage servers, and the helper programs of faults.
#pragma once

#include <poll.h>
#include <sys/types.h>

#include <chrono>
#include <cstdint>
#include <expected>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "harness/base/subprocess.h"
#include "harness/hosts/machine.h"

namespace harness {

// Each method behaves like the method of the same name in Machine (machine.h).
class NamedProcesses {
 public:
  // `on_end` is called once for every process that ends, except in the destructor, which kills all.
  explicit NamedProcesses(std::function<void(const ProcessEnd&)> on_end) : on_end_(std::move(on_end)) {}
  ~NamedProcesses();
  NamedProcesses(const NamedProcesses&) = delete;
  NamedProcesses& operator=(const NamedProcesses&) = delete;

  // Starts a process. Its standard streams are set by this method, whatever `options` says about them.
  Status start(const std::string& name, const std::vector<std::string>& argv, const std::string& log,
               Subprocess::Options options);
  std::expected<uint64_t, std::string> signal(const std::string& name, Machine::Signal signal);
  Status finish(const std::string& name, std::chrono::milliseconds grace);
  pid_t pid(const std::string& name) const;
  std::vector<pid_t> tree(const std::string& name) const;  // the process and its descendants

  // The descriptors to pass to poll(2). Call collect() when any of them is readable.
  std::vector<pollfd> changes() const;
  // Reports the programs that have ended, and kills their remaining descendants. After SIGTERM the descendants
  // are awaited instead, because the program may be only a wrapper around a server that is still shutting down.
  void collect();

 private:
  struct Process {
    Subprocess subprocess;
    pid_t pid;
    std::string log;
    bool told_to_die = false;
    bool told_to_stop = false;

    bool has_ended();
  };
  Status remove(const std::string& name);

  const std::function<void(const ProcessEnd&)> on_end_;
  std::map<std::string, Process> running_;
};

}  // namespace harness
