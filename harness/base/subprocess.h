// The one way in which the harness starts a program: nodes, clients, reconcilers, tools, and copies of itself.
//
// A Subprocess owns the program and all its descendants, also those that have a session of their own or have lost their
// parent. They are paused, resumed and killed together, and they die with this object or with this process, however it
// ends. That needs no privileges and no namespaces; keeper.h says how it works.
//
// Out of reach: processes that run as a user whom this process may not signal, and what a service starts on request.
#pragma once

#include <sys/types.h>

#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <tl/expected.hpp>
#include <vector>

#include "harness/base/system_calls.h"

namespace harness {

struct KeeperOrders;

// What all processes of one node may use together, unless the user says otherwise.
inline constexpr uint64_t kDefaultNodeMemoryMb = 2048;
inline uint64_t node_memory_mb(int setting) {
  return setting > 0 ? static_cast<uint64_t>(setting) : kDefaultNodeMemoryMb;
}
// The sentence for a log and a history that says that a node was killed for its memory.
std::string memory_limit_text(uint64_t used_mb, uint64_t limit_mb);

// One thread at a time may use an object.
class Subprocess {
 public:
  // Descriptors stay the caller's, who may close them as soon as start() has returned.
  struct Options {
    int input = -1;  // descriptors for its standard streams; -1: inherit ours
    int output = -1;
    int errors = -1;
    std::vector<int> inherited_fds = {};        // stay open under the same numbers
    std::vector<std::string> environment = {};  // "NAME=value", added to our own environment
    bool search_path = false;                   // find and run argv[0] as a shell does; else it is a path
    int network_namespace = -1;                 // -1: that of this process
    // In MiB, for all its processes together (process_tree.h says what counts); 0: no limit. They are measured ten
    // times a second, and killed when they use more.
    uint64_t memory_mb = 0;
    // Called in the program's process before it is confined and executed; false, with errno set, fails the start. It
    // must neither allocate memory nor take locks.
    std::function<bool()> before_exec = nullptr;
  };
  struct End {
    int code = 0;
    int signal = 0;          // 0: it exited with `code`
    bool killed = false;     // it was ended by kill(), or for using too much memory
    uint64_t used_mb = 0;    // its memory in MiB if it was killed for using too much; otherwise 0
    bool survivors = false;  // some process still existed kSignalLimit after SIGKILL
  };
  // A signal acts within microseconds; only a process that is stuck in the kernel takes this long.
  static constexpr std::chrono::seconds kSignalLimit{10};

  // Starts a program in a process group of its own, and does not wait for exec. If exec fails, it ends with code 127.
  static tl::expected<Subprocess, std::string> start(const std::vector<std::string>& argv, const Options& options);
  // Calls `function` in a copy of this process, which must have one thread. The result is the exit code; an exception
  // aborts the copy. The copy stays in this process group, and has all open files.
  static tl::expected<Subprocess, std::string> start_copy(const std::function<int()>& function, const Options& options);

  Subprocess(Subprocess&& other) noexcept;
  Subprocess& operator=(Subprocess&&) = delete;
  ~Subprocess() { kill(); }

  struct StartError {
    int number = 0;    // errno
    std::string text;  // "executing /bin/nothing: No such file or directory"
  };
  // Waits for exec, and returns the program's process id.
  tl::expected<pid_t, StartError> started();

  // Whether the program itself has ended; never waits. Its descendants live on until wait() or kill().
  bool has_ended();
  // A descriptor that becomes readable when has_ended() may have changed.
  int fd() const { return socket_.get(); }
  // Waits until the program has ended, then kills its descendants.
  End wait();
  // Kills all processes, and returns when they are gone. Later calls return the same result.
  End kill();

  // All processes, including zombies, with parents before their children. keeper() is the process that adopts orphans.
  std::vector<pid_t> processes() const;
  pid_t keeper() const { return keeper_; }
  // Signals all processes without waiting, and returns how many were alive.
  size_t signal(int number);
  // Returns when every thread of every process is stopped, with the number of processes that were not stopped before.
  tl::expected<size_t, std::string> pause();
  void resume();

 private:
  Subprocess(std::string name, pid_t keeper, Fd socket);
  static tl::expected<Subprocess, std::string> start_keeper(std::string name, KeeperOrders orders);
  bool receive_report(int flags);

  std::string name_;
  pid_t keeper_;  // -1 once the keeper and all its processes have ended
  Fd socket_;
  std::optional<tl::expected<pid_t, StartError>> started_;
  std::optional<End> end_;
};

}  // namespace harness
