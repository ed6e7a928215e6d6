// Options for checking a history: the flags of `harness check`, and the resources that the checkers may use. The
// checkers start no thread and read no clock themselves; the caller supplies the threads and the clock.
#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "checkers/progress.h"
#include "checkers/value.h"

namespace checkers {

class StepModel;

// What a node wrote to its log.
struct NodeLog {
  std::string node;
  std::string text;
};

// For a history that does not record its settings: the strict quorums that all its operations used.
struct Quorums {
  int replicas = 0;
  int read = 0;
  int write = 0;
};

struct CheckOptions {
  std::vector<std::string> only = {};  // the names of the checkers to run; if empty, all that fit the history
  // The data type of the keys: register, cas-register, multi-register, list-append, mutex, reentrant-mutex or kv. If
  // empty, it is inferred from the operations.
  std::string model = {};
  // The isolation level promised to transactions, such as "snapshot-isolation". If empty, strict-serializable.
  std::string isolation = {};
  // The value of a key before its first write. If empty, the model's own initial value is used.
  std::optional<Value> initial = {};
  std::optional<Quorums> quorums = {};  // if empty, no read quorum is assumed to overlap a write quorum
  bool negative_balances = false;       // accounts of a bank may be overdrawn
  // The time and memory budgets of the linearizability search, shared by all keys. A key that is undecided when a
  // budget runs out gets the verdict unknown.
  std::chrono::nanoseconds time_budget = std::chrono::seconds(60);
  size_t memory_budget_bytes = size_t{4} << 30;

  // For the checker `logs`: the nodes' logs, and the POSIX extended regular expressions that no line may match.
  std::vector<NodeLog> logs = {};
  std::vector<std::string> log_patterns = {};

  // Calls work(0) … work(count - 1), each once, in any order, perhaps on several threads at once; returns when all are
  // done. If `for_each` is empty, the calls are made in order on the calling thread.
  using Work = std::function<void(size_t)>;
  std::function<void(size_t count, const Work& work)> for_each = {};
  // A monotonic clock with any origin. If empty, time stands still and the time budget never runs out.
  std::function<std::chrono::nanoseconds()> clock = {};
  // Returns true once the caller wants checking to end early (ctrl-C), and must keep returning true after that. May be
  // called from any thread.
  std::function<bool()> stop = {};
  // Receives the progress of each checker. Called from any thread.
  ProgressMeter::Progress progress = {};
  bool lost_disks_excuse = true;               // if false, the history is judged as if no node had lost its data
  std::shared_ptr<StepModel> step_model = {};  // the model, if `model` is "program" or the workload is custom

  void run(size_t count, const Work& work) const {
    if (for_each) return for_each(count, work);
    for (size_t i = 0; i < count; ++i) work(i);
  }
  std::chrono::nanoseconds now() const { return clock ? clock() : std::chrono::nanoseconds(0); }
  bool stopped() const { return stop && stop(); }
};

// Returns why `pattern` is not valid for `log_patterns`, or an empty string if it is valid.
std::string pattern_error(const std::string& pattern);

}  // namespace checkers
