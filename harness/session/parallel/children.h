// Runs experiments in forked copies of this process. A simulated node that crashes then ends only the copy, and a real
// run, which moves its process into the cluster's namespaces for good, leaves this process where it is.
//
//   const ChildResult run = run_in_child([&](const Report& report) { …; report(results); return exit_code; });
//
// The calling process must have only one thread.
#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "checkers/value.h"
#include "checkers/verdict.h"

namespace harness {

struct ChildResult {
  enum class End {
    kVerdict,      // it exited with the code of `verdict`
    kRefused,      // it exited with kBadArguments
    kFailed,       // it exited with another code, or could not be started
    kCrashed,      // a signal other than SIGKILL ended it
    kKilled,       // SIGKILL ended it, from the kernel or from another process
    kOutOfTime,    // it was killed at its deadline
    kInterrupted,  // this process got ctrl-C, whatever the child did then
  };
  End end = End::kFailed;
  checkers::Verdict verdict = checkers::Verdict::kUnknown;
  // Its last report. Without one, its output if that is JSON, as a command prints it with --json. Otherwise null.
  checkers::Value results = {};
  int exit_code = 0;  // 128 + `signal`, if a signal ended it
  int signal = 0;
  std::string output = {}, errors = {};  // if they were captured; `errors` also says why it could not be started
};

struct ChildOptions {
  bool captured = false;        // its input is empty and its output is kept; else it shares the streams of this process
  size_t max_bytes = 64 << 20;  // a longer output loses its middle
  // For a child that must clean up after ctrl-C, which a second signal would cut short (signals.h). It gets a process
  // group that the terminal does not signal, and this process passes on the first interrupt.
  bool interrupted_once = false;
  std::chrono::steady_clock::time_point deadline = std::chrono::steady_clock::time_point::max();
};

// Sends a value to the parent. It ends the child if the parent is gone.
using Report = std::function<void(const checkers::Value&)>;
// What a child does. The result is its exit code.
using ChildWork = std::function<int(const Report&)>;

// Runs one child to its end. Its descendants end with it.
ChildResult run_in_child(const ChildWork& work, const ChildOptions& options = {});

// For children that run side by side, or whose reports are needed as they come. The destructor kills those that still
// run, and their descendants.
class Children {
 public:
  Children();
  ~Children();

  // Returns the child's id: 0, 1, … Throws std::runtime_error if it cannot be started.
  size_t start(const ChildWork& work, const ChildOptions& options = {});

  // A child has sent a report or, after all its reports, has ended.
  struct Event {
    size_t child = 0;
    checkers::Value report = {};
    std::optional<ChildResult> ended = {};
  };
  // Waits up to `timeout` for events. It may return none.
  std::vector<Event> poll(std::chrono::milliseconds timeout);
  bool any_running() const;
  void kill_all();

 private:
  struct Child;
  void attend_to(size_t id, std::vector<Event>& events);
  std::vector<std::unique_ptr<Child>> children_;  // indexed by id; null once the child has ended
};

}  // namespace harness
