// Runs an unmodified program on virtual time, so that the same seed and the same inputs reproduce the same execution.
// It needs no privileges.
//
//   launch.h      traces the program; a seccomp filter stops it at calls that block or depend on the machine
//   injection.h   makes the program read its clocks from a page that the supervisor writes
//   calls.h       emulates sleeps, timers, futexes, random numbers and process ids
//   call_table.h  passes, denies or refuses every other call, and says why; argument_table.h does that for flags
//   scheduler.h   runs one thread at a time, until it waits; advances time when all threads wait
//   stalls.h      holds single threads at random moments, if a fault asks for that
//   watchdog.h    detects a thread that never waits
//   release.h     hands the program over to a debugger
//
// File I/O is real. Threads are switched only when they wait or are stalled, so a race shows only if its window has one
// of the moments of stalls.h.
#pragma once

#include <chrono>
#include <cstdint>
#include <expected>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "harness/base/call_filter.h"
#include "harness/base/random.h"
#include "harness/base/subprocess.h"
#include "harness/virtual_time/release.h"

namespace harness::vtime {

// Returns why this machine cannot supervise programs, as a clause for an error message; empty if it can. The first call
// finds out by supervising a trivial program.
const std::string& why_unavailable();

struct Clocks {
  std::chrono::nanoseconds monotonic{0};  // never less than in the previous call of run()
  std::chrono::nanoseconds wall{0};       // the wall clock: time since 1970
  // What the program's monotonic clock shows when `monotonic` is 0. It must be the same in every call of run().
  std::chrono::nanoseconds origin = std::chrono::hours(1);
};

// At which of their moments (stalls.h) threads are held, and for how long.
struct StallRule {
  sim::Share moments;
  std::chrono::nanoseconds longest;
};

struct Stall {
  struct Description {
    std::string thread;    // as in `thread 2 ("raft") of etcd`
    std::string moment;    // as in "before write"
    std::string function;  // empty if it is not known
  };
  std::chrono::nanoseconds at, length;    // on the program's clock
  std::function<Description()> describe;  // it is slow, and valid only during Extension::note_stall()
};

struct Call;  // calls.h
enum class Outcome;

// More system calls, for a server (harness/simulation/linux/kernel.h). A program that has them may compute for longer
// without a rest, and under half of the seeds its threads take their turns in a random order.
class Extension {
 public:
  virtual ~Extension() = default;
  // The calls to stop at, and those of calls.h that may pass under a condition. The vector must be static.
  virtual const std::vector<CallRule>& rules() const = 0;
  virtual std::optional<Outcome> handle(const Call& call) = 0;  // nothing leaves the call to calls.h
  virtual void note_denial(const std::string& what) = 0;
  virtual void note_exec(pid_t process, const std::string& path) = 0;
  virtual void note_crash(const std::string& function) = 0;  // a signal from the processor is about to end a process
  virtual bool may_be_stalled() const = 0;  // if so, the preloaded library also stands in for pthread_mutex_unlock()
  virtual void note_stall(const Stall& stall) = 0;
  virtual std::chrono::seconds max_busy_time() const = 0;                    // see watchdog.h
  virtual std::chrono::milliseconds send_timeout(const Fd& descriptor) = 0;  // 0 if it has none

  // If it is inspected, holds_at_end() is called before a process of `program` exits with `code`, or dies of `signal`.
  // Returning true keeps the process as it is, and makes run() return a refusal.
  virtual bool is_inspected() const = 0;
  virtual bool holds_at_end(const std::string& program, int code, int signal) = 0;
};

// Only the thread that started the program may call or destroy its Supervisor.
class Supervisor {
 public:
  struct Started {
    // Destroy the Supervisor before this Subprocess. While the Supervisor exists, the Subprocess's kill() and
    // destructor block.
    Subprocess program;
    std::unique_ptr<Supervisor> supervisor;
  };
  // The program does nothing until run() is called.
  static std::expected<Started, std::string> start(const std::vector<std::string>& argv,
                                                   const Subprocess::Options& options, uint64_t seed,
                                                   Extension* extension = nullptr);
  virtual ~Supervisor() = default;  // kills all processes of the program

  struct Rest {
    // When the program wants to run again, on the monotonic clock. If it is not set, only input wakes the program.
    std::optional<std::chrono::nanoseconds> until;
    std::string refusal;  // why the program cannot continue on virtual time, such as "is no 64-bit program"
    std::chrono::nanoseconds reached{0};  // its monotonic clock, which may be some milliseconds ahead
    bool is_busy = false;                 // the reason for the refusal is that it never waits
  };
  // Runs the program until each of its threads waits for input, or for a time more than 1 ms ahead.
  // `exchange` must write to and read from the program's pipes without blocking, and return whether any bytes moved.
  virtual Rest run(const Clocks& clocks, const std::function<bool()>& exchange) = 0;

  // Call it when a pause is over. As after SIGSTOP and SIGCONT, threads that wait in epoll_wait(2) get EINTR.
  virtual void continue_after_stop() = 0;

  // Needs Extension::may_be_stalled(). Without a rule, the threads that are stalled run on at once.
  virtual void set_stalls(std::optional<StallRule> rule) = 0;

  // Sends a signal to each process, unless `deliver_otherwise` returns true for its id.
  virtual void signal_all(int signal, const std::function<bool(pid_t)>& deliver_otherwise) = 0;

  // Describe threads for people, as in `thread 2 ("raft") of etcd, last call futex`. The first is for the thread that
  // ran last, and is empty if that has ended.
  virtual std::string describe_last_thread() = 0;
  virtual std::vector<std::string> describe_threads() = 0;

  // Ends the supervision. The processes are still killed when this object is destroyed. It needs has_processes().
  virtual Released release() = 0;

  // Whether the process that start() launched still exists.
  virtual bool is_alive() = 0;
  virtual bool has_processes() = 0;  // that one, or any descendant
};

}  // namespace harness::vtime
