// Starts every program that the harness runs: nodes, clients, merge programs (reconcilers), tools, and copies of
// itself.
//
// A Subprocess owns the program and all its descendants, even those that started a new session or were orphaned. They
// are paused, resumed and killed together. They die when this object is destroyed or this process ends, however it
// ends. That needs no privileges and no namespaces; subreaper.h says how it works.
//
// Two kinds of process escape this control: those of a user whom this process may not signal, and those that a system
// service starts at the program's request.
#pragma once

#include <sys/types.h>

#include <chrono>
#include <cstdint>
#include <expected>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "harness/base/system_calls.h"

namespace harness {

struct SubreaperOrders;

// What a program and its descendants may use together. They are measured ten times a second, and killed when they use
// more.
struct ProcessLimits {
  int memory_mb = 0;  // in MiB, as the user gave it; 0: the default. process_tree.h says what counts

  uint64_t max_memory_mb() const { return memory_mb > 0 ? static_cast<uint64_t>(memory_mb) : 2048; }
};

// Keeps a program from changing the machine's files (harness/hosts/guard/file_guard.h). Its maker owns the descriptors,
// of which any may be -1.
struct Enclosure {
  int user_namespace = -1;
  int mount_namespace = -1;           // the working directory keeps its path
  int write_rules = -1;               // of write_rules.h
  std::string temporary_folder = {};  // for TMPDIR, if the rules forbid the usual one
};

// Only one thread at a time may use a Subprocess.
class Subprocess {
 public:
  // The caller still owns the descriptors in these options, and may close them as soon as start() has returned.
  struct Options {
    // `input`, `output` and `errors` are the descriptors for the program's standard streams. With -1, the program
    // inherits the stream of this process.
    int input = -1;
    int output = -1;
    int errors = -1;
    std::vector<int> inherited_fds = {};        // descriptors that the program gets under the same numbers
    std::vector<std::string> environment = {};  // "NAME=value" is added to our own environment, "NAME" withheld
    bool search_path = false;                   // find and run argv[0] as a shell does; else it is a path
    int network_namespace = -1;                 // the namespace's descriptor; -1: the namespace of this process
    std::optional<ProcessLimits> limits = {};   // nothing: no limits
    // An optional function that runs in the child process, before the sandbox is applied and before exec. To make the
    // start fail, it sets errno and returns false. It must neither allocate memory nor take locks.
    std::function<bool()> before_exec = nullptr;
    // A file that gets the program's output and errors through a pipe. If the program had the file itself,
    // `echo >/dev/stderr` would empty it.
    int log = -1;
    Enclosure enclosure = {};
  };
  struct End {
    int code = 0;
    int signal = 0;          // the signal that ended the program; 0 if the program exited with `code`
    bool killed = false;     // true if the program was ended by kill(), or for using too much memory
    uint64_t used_mb = 0;    // the memory in use, in MiB, if the program was killed for using too much; otherwise 0
    uint64_t limit_mb = 0;   // the limit that `used_mb` exceeded
    bool survivors = false;  // true if some process was still alive after waiting kSignalLimit for SIGKILL to act

    // The message, for the log and the history, that the program was killed for exceeding a limit; "" if it was not.
    std::string exceeded_limit() const;
  };
  // How long to wait for a signal to act. That normally takes microseconds; only a process that is stuck in the kernel
  // takes this long.
  static constexpr std::chrono::seconds kSignalLimit{10};
  // Runs after Options::before_exec, for all programs. confinement.h sets it; the static agent thus needs no
  // libseccomp.
  static inline bool (*before_every_exec)() = nullptr;

  // Starts a program in a process group of its own, and does not wait for exec. If exec fails, the new process ends
  // with code 127.
  static std::expected<Subprocess, std::string> start(const std::vector<std::string>& argv, const Options& options);
  // Calls `function` in a forked copy of this process, which must have one thread. The result of `function` is the
  // copy's exit code; an exception aborts the copy. The copy stays in this process group, and inherits all open files.
  static std::expected<Subprocess, std::string> start_copy(const std::function<int()>& function,
                                                           const Options& options);

  Subprocess(Subprocess&& other) noexcept;
  Subprocess& operator=(Subprocess&&) = delete;
  ~Subprocess() { kill(); }

  struct StartError {
    int number = 0;    // errno
    std::string text;  // for example "executing /bin/nothing: No such file or directory"
  };
  // Waits for exec, and returns the program's process id.
  std::expected<pid_t, StartError> started();

  // Whether the program itself has ended; never waits. Its descendants live on until wait() or kill().
  bool has_ended();
  // A descriptor that becomes readable when has_ended() may have changed.
  int fd() const { return socket_.get(); }
  // Waits until the program has ended, then kills its descendants.
  End wait();
  // Kills the program and all its descendants, and returns when they are gone. Later calls return the same result.
  End kill();

  // processes() returns the program and its descendants, including zombies, with parents before their children.
  // subreaper() returns the supervising process, which adopts orphans (subreaper.h).
  std::vector<pid_t> processes() const;
  pid_t subreaper() const { return subreaper_; }
  // Signals all processes without waiting, and returns how many were alive.
  size_t signal(int number);
  // Stops all processes, and waits until every thread of each is stopped. Returns the number of processes that were not
  // stopped before.
  std::expected<size_t, std::string> pause();
  void resume();

 private:
  Subprocess(std::string name, pid_t subreaper, Fd socket);
  static std::expected<Subprocess, std::string> start_subreaper(std::string name, SubreaperOrders orders);
  bool receive_report(int flags);

  std::string name_;
  pid_t subreaper_;  // the supervising process (subreaper.h); -1 once it and all its descendants have ended
  Fd socket_;
  std::optional<std::expected<pid_t, StartError>> started_;
  std::optional<End> end_;
};

}  // namespace harness
