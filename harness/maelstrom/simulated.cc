#include "harness/maelstrom/simulated.h"

namespace harness {

Simulated make_simulated(const RunSettings& settings, const System& system, const std::filesystem::path& logs) {
  sim::WorldSetup setup = world_setup(settings);
  const int nodes = settings.nodes + settings.cluster.spares;
  Simulated made;
  sim::Inhabitants inhabitants;
  const bool programs = system.can("standard-streams");
  if (settings.sim) setup.budget = programs ? sim::BudgetSetup::of_programs() : sim::BudgetSetup{};
  if (programs) {
    setup.audited = false;  // those rules are of the built-in store
    made.cluster =
        std::make_unique<maelstrom::Cluster>(maelstrom::Cluster::Setup{.names = node_names(nodes),
                                                                       .seed = settings.cluster.seed,
                                                                       .logs = logs,
                                                                       .virtual_time = settings.sim,
                                                                       .dialect = maelstrom::Dialect(settings.workload),
                                                                       .memory_mb = settings.memory_mb});
    inhabitants = made.cluster->inhabitants();
  }
  made.simulation = std::make_unique<sim::Simulation>(setup, nodes, inhabitants);
  return made;
}

}  // namespace harness
