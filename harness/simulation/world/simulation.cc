#include "harness/simulation/world/simulation.h"

#include "checkers/findings/stored.h"
#include "harness/run/members/stalled_changes.h"

namespace harness::sim {

namespace {

// Returns one Options per node, with only the name set. Each node gets its real options later, from the command line
// that starts it.
std::vector<node::Options> named_only(int nodes, int first_number) {
  std::vector<node::Options> all(static_cast<size_t>(nodes));
  for (int node = 0; node < nodes; ++node) all[static_cast<size_t>(node)].name = World::name(node + first_number - 1);
  return all;
}

}  // namespace

WorldSetup world_setup(const RunSettings& settings) {
  WorldSetup setup;
  setup.seed = settings.cluster.seed;
  setup.network.shortest = settings.world.shortest_latency;
  setup.network.longest = settings.world.longest_latency;
  setup.shortest_sync = settings.world.shortest_sync;
  setup.longest_sync = settings.world.longest_sync;
  setup.network.drawn = settings.world.drawn;
  using Distribution = Delay::Distribution;
  const std::string& distribution = settings.programs.latency_dist;
  setup.network.delay = {settings.programs.latency, distribution == "uniform"       ? Distribution::kUniform
                                                    : distribution == "exponential" ? Distribution::kExponential
                                                                                    : Distribution::kConstant};
  setup.first_number = settings.programs.first_node;
  return setup;
}

Simulation::Simulation(const WorldSetup& setup, int nodes, const NodePrograms& node_programs)
    : audited_(setup.audited),
      world_(setup, named_only(nodes, setup.first_number)),
      loop_(node_programs.loop ? node_programs.loop(world_) : std::make_unique<SimLoop>(world_.queue())),
      hosts_(world_, node_programs.program, node_programs.loop != nullptr,
             [this](const ProcessEnd& end) {
               loop_->post([this, end] {
                 if (on_exit_) on_exit_(end);
               });
             }),
      connector_(world_, hosts_, setup.seed, node_programs.read_reply),
      worker_(hosts_, *loop_) {}

Environment Simulation::environment() {
  Environment environment{*loop_, connector_, hosts_, worker_};
  if (audited_) environment.audits = {report_stalled_changes};
  return environment;
}

void Simulation::finish_long_exchanges() {
  const std::optional<Budget>& budget = world_.budget();
  if (!budget || !budget->has_long_exchange()) return;
  loop_->run_until([&] { return over_budget() || !budget->has_long_exchange(); }, loop_->now() + std::chrono::hours(1));
}

std::vector<checkers::NodeExit> Simulation::broken_contracts() const {
  std::vector<checkers::NodeExit> exits;
  for (const std::string& violation : world_.violations()) {
    exits.push_back(checkers::NodeExit::broken_rule(violation.substr(0, violation.find(' ')), violation));
  }
  if (const auto& over = world_.over_budget()) {
    exits.push_back(
        checkers::NodeExit::broken_rule(world_.name_of(over->node), std::string(checkers::kOverBudget) + over->what));
  }
  return exits;
}

}  // namespace harness::sim
