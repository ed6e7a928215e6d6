// The environment of a simulated run: the World, with its loop, hosts and connections.
#pragma once

#include <functional>
#include <memory>
#include <vector>

#include "checkers/history.h"
#include "harness/run/base/environment.h"
#include "harness/settings/settings.h"
#include "harness/simulation/world/prompt_worker.h"
#include "harness/simulation/world/sim_connection.h"
#include "harness/simulation/world/sim_hosts.h"
#include "harness/simulation/world/sim_loop.h"
#include "harness/simulation/world/world.h"

namespace harness::sim {

WorldSetup world_setup(const RunSettings& settings);

// Lets a simulation run programs other than the built-in node, for example Maelstrom nodes.
struct NodePrograms {
  SimHosts::MakeProgram program = nullptr;
  ReadReply read_reply = read_resp();
  std::function<std::unique_ptr<SimLoop>(World&)> loop = nullptr;  // null for the usual loop on virtual time
};

class Simulation {
 public:
  Simulation(const WorldSetup& setup, int nodes, const NodePrograms& node_programs = {});

  // Sets a callback that the loop calls whenever a node exits.
  void on_exit(std::function<void(const ProcessEnd&)> call) { on_exit_ = std::move(call); }
  Environment environment();
  World& world() { return world_; }

  // Whether the run has exceeded its limits on simulated events and memory (budget.h), and must end.
  bool over_budget() const { return world_.over_budget().has_value(); }
  // If the nodes are in the middle of a very long chain of messages, keeps running until the chain ends or the run
  // exceeds its limits (budget.h). Call this after the last phase, so that a short run does not end before a livelock
  // is detected.
  void finish_long_exchanges();

  // Returns a NodeExit for each time that a node broke the rules of node/wire/effects.h, and one more if the run
  // exceeded its limits (budget.h).
  std::vector<checkers::NodeExit> broken_contracts() const;

 private:
  const bool audited_;
  World world_;
  std::unique_ptr<SimLoop> loop_;
  std::function<void(const ProcessEnd&)> on_exit_;
  SimHosts hosts_;
  SimConnector connector_;
  PromptWorker worker_;
};

}  // namespace harness::sim
