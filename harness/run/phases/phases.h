// The phases of a run, which are the same for every store, and for real and simulated nodes:
//
//   start nodes → main phase (operations and faults) → heal → settle → test recovery
//
// The store lists the steps of the last two (harness/systems/procedure.h). Everything that happens goes into the
// recorder. Checking, storing and printing are done elsewhere.
#pragma once

#include <chrono>
#include <cstdint>
#include <expected>
#include <string>
#include <utility>
#include <vector>

#include "harness/run/context.h"
#include "harness/run/phases/main_phase.h"
#include "harness/run/phases/node_exits.h"
#include "harness/run/phases/startup.h"

namespace harness {

class Phases {
 public:
  using Watcher = RunWatcher;
  explicit Phases(RunContext::Inputs inputs) : run_(std::move(inputs)) {}

  // The functions below run the phases, and are called in the order listed. An error says what the harness or the
  // system under test failed to do.
  using Status = std::expected<void, std::string>;
  Status start_nodes();
  Status main_phase();
  void heal();
  void settle_and_test_recovery();

  void end_main_phase() { main_.end_early(); }
  // Records that a node's process ended.
  void node_ended(const ProcessEnd& end, LastWords words) { exits_.record(end, std::move(words)); }
  bool killed_at_start() const { return run_.killed_at_start; }
  // Marks the start of the shutdown. Node exits after this call are expected.
  void stopping() { exits_.expect_all(); }
  void show(const std::string& phase) { run_.display.show(phase); }

  // True if the run was interrupted or has failed. The remaining phases then do nothing.
  bool ended() const { return run_.ended(); }
  // True if the run was stopped at a violation. The phases after the heal then do nothing.
  bool stopped_early() const { return run_.stopped_early; }
  std::vector<std::string> written_keys() const { return run_.written_keys(); }
  std::string workload_failure() const { return run_.workload->failure(); }
  bool started() const { return startup_.done(); }  // true once the nodes have started and answered
  bool command_failed() const { return startup_.command_failed(); }
  const std::vector<std::string>& silent() const { return run_.silent; }  // nodes that did not get ready
  std::chrono::nanoseconds main_length() const { return main_.length(); }
  int64_t main_operations() const { return main_.operations(); }

  Clients& clients() { return run_.clients; }
  Replicas& replicas() { return run_.replicas; }
  Faults& faults() { return run_.faults; }
  // Whether the node is in the roster, or has a role.
  bool runs(const std::string& node) const { return run_.roster.has(node) || !run_.settings.cluster.roles.empty(); }
  Millis ping_timeout() const { return run_.plan.ping_timeout; }
  int spares() const { return run_.settings.cluster.spares; }  // the number of hosts reserved for joining nodes

 private:
  RunContext run_;
  Startup startup_{run_};
  MainPhase main_{run_};
  NodeExits exits_{run_, startup_};
};

}  // namespace harness
