// Everything that a simulated run plays in.
#pragma once

#include <functional>
#include <memory>
#include <vector>

#include "checkers/history.h"
#include "harness/run/environment.h"
#include "harness/sim/prompt_worker.h"
#include "harness/sim/sim_connection.h"
#include "harness/sim/sim_hosts.h"
#include "harness/sim/sim_loop.h"
#include "harness/sim/world.h"

namespace harness::sim {

// Who lives in a world where it is not the cores of nodes.
struct Inhabitants {
  SimHosts::MakeProgram program = nullptr;
  std::function<std::unique_ptr<SimLoop>(World&)> loop = nullptr;  // none: virtual time
};

class Simulation {
 public:
  Simulation(const WorldSetup& setup, int nodes, const Inhabitants& inhabitants = {});

  // Called on the loop for every node that ended.
  void on_exit(std::function<void(const ProcessEnd&)> call) { on_exit_ = std::move(call); }
  Environment environment() { return {*loop_, connector_, hosts_, worker_}; }
  World& world() { return world_; }

  // The run has passed its budget (budget.h), and has to end.
  bool over_budget() const { return world_.over_budget().has_value(); }
  // After the last phase: if nodes are in a long exchange, lets them go on until it ends or passes the budget. Without
  // this a slow livelock would pass in a short run.
  void finish_long_exchanges();

  // What nodes did that their contract forbids (node/wire/effects.h), and a budget that was passed, as exits with
  // reports.
  std::vector<checkers::NodeExit> broken_contracts() const;

 private:
  World world_;
  std::unique_ptr<SimLoop> loop_;
  std::function<void(const ProcessEnd&)> on_exit_;
  SimHosts hosts_;
  SimConnector connector_;
  PromptWorker worker_;
};

}  // namespace harness::sim
