// How a store is tested: the steps that follow the faults, and the values that the phases of a run need from the store.
// The runner (harness/run/phases/phases.cc) carries a procedure out without knowing whose it is. The defaults assume
// nothing about the store's insides.
#pragma once

#include <chrono>
#include <limits>
#include <string>
#include <vector>

#include "workloads/workload.h"

namespace harness {

// The steps in which replicas catch up before the final reads (harness/run/phases/settling.cc).
enum class SettlingStep {
  kAwaitEqualDumps,         // sound only if dumps also show hints and writes that are under way
  kAwaitReady,              // until every node passes System::ready
  kAwaitReadyUnlessSilent,  // like kAwaitReady, but a node that gave no answer after the heal is not awaited twice
  kAwaitBackends,           // until the roles that serve no clients pass their Launch::ready
  kReadEarly,               // reads some keys, to notice nodes that are still loading their data
  kWaitWholeTime,           // waits for the whole --convergence-limit
};

// The steps that test whether the store has recovered (harness/run/phases/recovery.cc).
enum class RecoveryStep {
  kReadAll,           // the final reads: every key through every node
  kReadAllPatiently,  // like kReadAll, for a store that may limit its rate or bring keys back late
  kTour,              // cuts off one node after another, if the schedule says so (harness/run/phases/tour.h)
  kTrialTour,         // only finds out which nodes the store can do without
  kRules,             // the user's own rules; they come before any write that is not settled or not in the history
  kQuietRound,        // writes that nothing conflicts with (workloads/quiet_round.h), unless the store is linearizable
  kProbeWrite,        // some node must accept a write of the workload
  kRepeatOperations,  // each kind of operation that has succeeded must succeed again
  kDumpAgain,         // dumps the replicas after the reads have repaired them
  kProbeNodes,        // every node must serve System::probe_requests
  kPowerCycle,        // kills all nodes, restarts them and dumps the replicas
};

// The writes that kProbeWrite sends. A healthy store must accept them.
struct ProbeWrites {
  std::vector<std::string> never = {"dequeue", "cas"};  // the operations that a healthy store may refuse
  // A table with a primary key refuses a member that its set already has, so the probe adds a new one. This many first
  // writes keep the member that the workload chose.
  int workload_members = 0;
  int nodes_per_member = std::numeric_limits<int>::max();  // after so many nodes have failed, another member is tried
};

struct Procedure {
  std::vector<SettlingStep> settling = {SettlingStep::kAwaitBackends, SettlingStep::kAwaitReadyUnlessSilent,
                                        SettlingStep::kReadEarly, SettlingStep::kWaitWholeTime};
  std::vector<RecoveryStep> recovery = {
      RecoveryStep::kReadAllPatiently, RecoveryStep::kTour,       RecoveryStep::kRules,
      RecoveryStep::kQuietRound,       RecoveryStep::kProbeWrite, RecoveryStep::kRepeatOperations,
      RecoveryStep::kProbeNodes};
  ProbeWrites probe_writes = {};

  workloads::Load load = {.many_sets = true};  // the store's part; the settings of the run fill in the rest

  std::chrono::milliseconds ping_timeout{1'000};
  // While every node refuses the ping, neither the main phase nor the time to settle begins, for at most this long.
  std::chrono::milliseconds serves_within{0};
  // How often a node that exits after the heal is started again. It may take some seconds to shut down after its disk
  // has failed.
  int late_restarts = 1;
};

}  // namespace harness
