// Runs an unmodified program on virtual time, so that the same seed and the same inputs make it do the same again.
// It needs no privileges.
//
//   launch.h      the program is traced, and a seccomp filter stops it at the calls that wait or tell of the machine
//   injection.h   its clocks are read from a page that the supervisor writes
//   calls.h       sleeps, timers, futexes, random numbers and process ids are answered by the supervisor
//   scheduler.h   one thread runs at a time, until it waits; time passes only while all of them wait
//   watchdog.h    a thread that never waits is noticed
//
// Files stay real. Threads are switched at system calls only, so data races between two calls never show.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <tl/expected.hpp>
#include <vector>

#include "harness/base/subprocess.h"

namespace harness::vtime {

// Says why no program can be supervised on this machine, as a part of a sentence; empty if supervising works. The first
// call finds out by supervising a trivial program.
const std::string& why_unavailable();

struct Clocks {
  std::chrono::nanoseconds monotonic{0};  // never less than in the previous call of run()
  std::chrono::nanoseconds wall{0};       // since 1970
};

// The thread that has started a program must make all calls to the program's supervisor, and must also destroy the
// supervisor.
class Supervisor {
 public:
  struct Started {
    // Destroy the supervisor before the program, because kill() and ~Subprocess() wait until the supervisor is gone.
    Subprocess program;
    std::unique_ptr<Supervisor> supervisor;
  };
  // The program does nothing until run() is called.
  static tl::expected<Started, std::string> start(const std::vector<std::string>& argv,
                                                  const Subprocess::Options& options, uint64_t seed);
  virtual ~Supervisor() = default;  // kills all processes of the program

  struct Rest {
    // When the program wants to run again, on the monotonic clock. If it is not set, only input wakes the program.
    std::optional<std::chrono::nanoseconds> until;
    std::string refusal;  // why the program cannot continue on virtual time, as a sentence without its subject
  };
  // Runs the program until all its threads wait for input, or for a time more than 1 ms ahead.
  // `exchange` feeds and drains the program's pipes without waiting, and returns whether any bytes moved.
  virtual Rest run(const Clocks& clocks, const std::function<bool()>& exchange) = 0;

  // Whether the first process, the one that was started, is still there.
  virtual bool is_alive() = 0;
};

}  // namespace harness::vtime
