// What all phases of a run work with: its clients, faults and replicas, and the few facts that one phase leaves for
// the next.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "harness/run/base/environment.h"
#include "harness/run/base/recorder.h"
#include "harness/run/base/roster.h"
#include "harness/run/clients/clients.h"
#include "harness/run/clients/operations.h"
#include "harness/run/display.h"
#include "harness/run/injection/faults.h"
#include "harness/run/plan.h"
#include "harness/run/replicas/replicas.h"
#include "harness/settings/settings.h"
#include "harness/systems/system.h"
#include "nemesis/schedule.h"

namespace harness {

struct RunContext {
  struct Inputs {
    const RunSettings& settings;
    const System& system;
    RunPlan plan;
    Environment environment;
    Recorder& recorder;
    // The faults. If the settings name a schedule, also the operations; otherwise the workload generates them.
    nemesis::Schedule schedule;
    RunWatcher watcher;
    std::vector<std::string> old_keys = {};  // what the store holds from its ageing
  };
  explicit RunContext(Inputs inputs);

  // True if the run was interrupted or has failed. Every wait then ends.
  bool ended() const { return failed || (watcher.interrupted && watcher.interrupted()); }
  void sleep_until(SteadyClock::time_point time);
  void await_clients();                   // until no operation is open; they are abandoned if the run ends first
  void await_nodes(Replicas::Need need);  // for as long as a node has to start; sets `silent`
  std::unique_ptr<workloads::Workload> new_workload() const;
  std::vector<std::string> written_keys() const;  // for the final reads

  const RunSettings& settings;
  const System& system;
  const RunPlan plan;
  const Environment environment;
  Loop& loop;
  Recorder& recorder;
  const RunWatcher watcher;
  const std::vector<std::string> old_keys;

  // The order matters: each of these members uses the ones declared above it.
  const std::unique_ptr<workloads::Workload> workload;
  Roster roster;
  Replicas replicas;
  const std::unique_ptr<Operations> operations;
  Faults faults;
  Clients clients;
  Display display;

  SteadyClock::time_point healed{};  // when the last fault ended; zero until then
  std::vector<std::string> silent;   // the nodes that the latest wait gave up on
  bool failed = false;               // the history cannot be written, or a node did not start
  bool stopped_early = false;  // at a violation: by --fail-fast, or because a node did not survive `kill-at-start`
  bool killed_at_start = false;
};

}  // namespace harness
