// Checks after the final reads that some node accepts a write. Reads alone would not reveal a store that has stayed
// read-only since a fault. The write is not recorded as a client operation, because it is never read back.
#pragma once

#include <functional>
#include <utility>
#include <vector>

#include "checkers/operations.h"
#include "harness/run/context.h"
#include "workloads/kind_usage.h"

namespace harness {

class WriteProbe {
 public:
  // Sends new writes of the run's workload: those with the name `f`, unless that is empty.
  static WriteProbe of_workload(RunContext& run, const workloads::Probe& how, std::string_view f = "");
  // Sends the operation `f` for what `basis` has written last, such as the removal of its member. `basis` must have
  // run, and must outlive the result.
  static WriteProbe following(const WriteProbe& basis, const std::string& f);
  // Sends these operations of a custom workload again, one after another. There must be at least one.
  static WriteProbe repeating(RunContext& run, const std::vector<const checkers::Operation*>& operations);

  // Sends a write to one node after another, until a node acknowledges it or the run ends. Returns true if the write
  // was acknowledged.
  bool run();
  // Returns a history event with the outcome of the last run().
  checkers::Event record() const;

 private:
  using Writes = std::move_only_function<workloads::Operation()>;
  WriteProbe(RunContext& run, Writes next_write, bool may_be_known)
      : run_(run), next_write_(std::move(next_write)), may_be_known_(may_be_known) {}

  Completion carry_out(const workloads::Operation& write, const Host& host);

  RunContext& run_;
  Writes next_write_;
  const bool may_be_known_;    // see workloads::Probe
  checkers::Value malformed_;  // the fields of a completion with a malformed answer, which no later try takes back
  checkers::Value outcome_;
  workloads::Operation last_write_;
};

}  // namespace harness
