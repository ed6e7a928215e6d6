// What runs on the hosts: one Subprocess for each node and for each storage server. Lives in the warden.
#pragma once

#include <poll.h>
#include <sys/types.h>

#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <tl/expected.hpp>
#include <vector>

#include "harness/base/subprocess.h"
#include "harness/hosts/posix.h"

namespace harness {

// What happened to the process of a host, as written to the pipe that the harness reads, in order; small enough for an
// atomic write.
struct NodeNews {
  enum Kind : int32_t { kStarted, kEnded };
  Kind kind = kStarted;
  int32_t host = 0;  // index
  int32_t pid = 0;   // as the harness knows it
  // The rest is of kEnded.
  int32_t code = 0;
  int32_t signal = 0;
  int32_t expected = 0;  // 1 if it ended as we told it to
  uint64_t used_mb = 0;  // not 0: it was killed because it used so much memory
};

class NodeProcesses {
 public:
  // Where the process of a host runs.
  struct Place {
    std::string name;
    int network_namespace = -1;   // -1: the parent's
    int listen_fd = -1;           // inherited under this number; -1: none
    bool outlives_nodes = false;  // a storage server: ends after all that may still write to it
    std::string log;              // its output is appended here
  };
  struct Options {
    uint64_t memory_mb = 0;                   // of each place; 0: no limit
    int news = -1;                            // the write end of a pipe that does not block; it stays the caller's
    std::function<pid_t(pid_t)> outside_pid;  // the id under which the harness knows a process
  };
  using Count = tl::expected<size_t, std::string>;  // of processes

  NodeProcesses(std::vector<Place> places, Options options);

  // Returns after exec.
  Status start(size_t host, const std::vector<std::string>& argv);
  bool was_started(size_t host) const { return !processes_[host].argv.empty(); }
  // Starts what start() started, or what replaces it since, unless it runs.
  Status restart(size_t host);
  void replace(size_t host, std::vector<std::string> argv) { processes_[host].argv = std::move(argv); }

  // The next three act on all descendants, return when the effect is there, and do nothing to a host without a process.
  Count kill(const std::vector<size_t>& hosts);  // signals all before it waits for any
  Count pause(size_t host);
  void resume(size_t host);

  // Resumes all, asks them to end (SIGTERM), and kills those that still run after `grace`; then the same with those
  // that outlive nodes.
  Status stop_all(std::chrono::milliseconds grace);

  // For poll(2): call collect() when one of them is readable.
  std::vector<pollfd> changes() const;
  // Reports the programs that have ended, and kills what they have left behind.
  void collect();

 private:
  struct Process {
    Place place;
    std::vector<std::string> argv;
    std::optional<Subprocess> running;
    pid_t outside_pid = 0;
    bool told_to_die = false;
    bool told_to_stop = false;
  };

  Status stop(const std::vector<size_t>& hosts, std::chrono::milliseconds grace);
  Status finish(Process& process);
  void tell(const NodeNews& news) const;
  int32_t index_of(const Process& process) const { return static_cast<int32_t>(&process - processes_.data()); }

  const Options options_;
  std::vector<Process> processes_;
};

}  // namespace harness
