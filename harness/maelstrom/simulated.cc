#include "harness/maelstrom/simulated.h"

#include "checkers/cluster/messages.h"
#include "checkers/common/looks.h"
#include "harness/run/recorder.h"
#include "harness/systems/dynamo/settings.h"

namespace harness {

sim::WorldSetup world_setup(const RunSettings& settings) {
  sim::WorldSetup setup;
  setup.seed = settings.cluster.seed;
  setup.network.shortest = settings.world.shortest_latency;
  setup.network.longest = settings.world.longest_latency;
  setup.shortest_sync = settings.world.shortest_sync;
  setup.longest_sync = settings.world.longest_sync;
  setup.network.drawn = settings.world.drawn;
  using Distribution = sim::Delay::Distribution;
  const std::string& distribution = settings.programs.latency_dist;
  setup.network.delay = {settings.programs.latency, distribution == "uniform"       ? Distribution::kUniform
                                                    : distribution == "exponential" ? Distribution::kExponential
                                                                                    : Distribution::kConstant};
  setup.first_number = settings.programs.first_node;
  return setup;
}

Simulated make_simulated(const RunSettings& settings, const System& system, const std::filesystem::path& logs) {
  sim::WorldSetup setup = world_setup(settings);
  const int nodes = settings.nodes + settings.cluster.spares;
  Simulated made;
  sim::NodePrograms node_programs;
  const bool programs = system.can(Capability::kStandardStreams);
  if (settings.sim) setup.budget = programs ? sim::BudgetSetup::of_programs() : sim::BudgetSetup{};
  // Internal invariants are audited only for the unmodified built-in store. External programs and students' plug-ins
  // are judged only by what clients see.
  setup.audited = !programs && settings.cluster.dynamo.plugin_file.empty();
  if (programs) {
    const ProgramSettings& rules = settings.programs;
    made.cluster = std::make_unique<maelstrom::Cluster>(
        maelstrom::Cluster::Setup{.names = node_names(nodes, rules.first_node),
                                  .seed = settings.cluster.seed,
                                  .logs = logs,
                                  .virtual_time = settings.sim,
                                  .dialect = maelstrom::Dialect(settings.workload, rules.as_maelstrom),
                                  .memory_mb = settings.cluster.memory_mb,
                                  .topology = rules.topology.empty() ? "total" : rules.topology,
                                  .delay = setup.network.delay,
                                  .strict = rules.as_maelstrom});
    node_programs = made.cluster->node_programs();
  }
  made.simulation = std::make_unique<sim::Simulation>(setup, nodes, node_programs);
  return made;
}

checkers::Event messages_record(const maelstrom::Cluster& cluster, const ProgramSettings& settings) {
  checkers::Event event = nemesis_record(checkers::kMessagesRecord);
  event.fields = cluster.answers.fields();
  const auto set = [&event](std::string_view field, checkers::Value value) {
    event.value.set(std::string(field), std::move(value));
  };
  set(checkers::kServerMessages, static_cast<int64_t>(cluster.server_messages()));
  set(checkers::kClientMessages, static_cast<int64_t>(cluster.client_messages()));
  if (settings.most_msgs_per_op > 0) set(checkers::kMostMessagesPerOperation, settings.most_msgs_per_op);
  if (settings.most_median_latency > Millis(0))
    set(checkers::kMostMedianLatency, int64_t{settings.most_median_latency.count()});
  if (settings.most_latency > Millis(0)) set(checkers::kMostLatency, int64_t{settings.most_latency.count()});
  return event;
}

}  // namespace harness
