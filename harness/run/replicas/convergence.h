// After the last fault: waits until the replicas agree, or until the time limit.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "checkers/history.h"
#include "harness/run/base/recorder.h"
#include "harness/run/replicas/replicas.h"

namespace harness {

struct Convergence {
  // True if two consecutive dumps were identical and showed agreeing replicas, no undelivered hints and no writes in
  // flight.
  bool agreed = false;
  std::vector<checkers::Dump> dumps;  // the last dump of each node; empty if the wait ended before any dump
};

struct ConvergenceOptions {
  std::string stage;  // a label for the dumps that names the stage of the run, such as "before-reads"
  SteadyClock::time_point deadline;
  // For a store whose dumps hide the writes that are under way: until then, agreeing replicas do not end the wait.
  std::optional<SteadyClock::time_point> not_before = std::nullopt;
  bool record_polls = false;                              // record each round of dumps in the history
  std::function<bool()> stop = nullptr;                   // polled; true ends the wait
  std::function<void(int64_t differing)> look = nullptr;  // called after each round of dumps
};

// Dumps all replicas at growing intervals, until the deadline or until two dumps in a row are equal and show agreeing
// replicas. Dumping has no side effects on the nodes.
Convergence wait_for_convergence(Loop& loop, Replicas& replicas, Recorder& recorder, const ConvergenceOptions& options);

// Compares the content of the dumps, and ignores their time and stage.
bool same_content(const std::vector<checkers::Dump>& a, const std::vector<checkers::Dump>& b);

}  // namespace harness
