// Checks after the final reads that some node accepts a write. Reads alone would not reveal a store that has stayed
// read-only since a fault. The write comes from the workload, but is not recorded as a client operation, because it is
// never read back.
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <utility>
#include <vector>

#include "checkers/history.h"
#include "harness/run/environment.h"
#include "harness/run/roster.h"
#include "harness/systems/system.h"
#include "workloads/workload.h"

namespace harness {

class WriteProbe {
 public:
  // Writes are drawn from `unused`, a new workload like the run's, and bound by `workload`. So a run and its replay
  // send the same writes, although a replay has drawn nothing from its `workload`.
  WriteProbe(const Environment& environment, const System& system, const Roster& roster, workloads::Workload& workload,
             std::unique_ptr<workloads::Workload> unused, std::chrono::milliseconds timeout)
      : environment_(environment),
        system_(system),
        roster_(roster),
        workload_(workload),
        unused_(std::move(unused)),
        timeout_(timeout) {}

  // Whether this kind of data needs the probe. Locks do not, because their final "reads" already write.
  static bool is_needed(workloads::Operation::Kind data);

  // Sends a write to one node after another, until a node acknowledges it or `stop` returns true. Returns true if the
  // write was acknowledged.
  bool run(const std::function<bool()>& stop);
  // Returns a history event with the outcome of the last run().
  checkers::Event record() const;

 private:
  workloads::Operation draw_write();
  Completion carry_out(const workloads::Operation& write, const Host& host, const std::function<bool()>& stop);

  const Environment& environment_;
  const System& system_;
  const Roster& roster_;
  workloads::Workload& workload_;
  const std::unique_ptr<workloads::Workload> unused_;
  const std::chrono::milliseconds timeout_;
  workloads::Random random_{1};
  checkers::Value malformed_;  // the fields of a completion with a malformed answer, which no later try takes back
  checkers::Value outcome_;
};

}  // namespace harness
