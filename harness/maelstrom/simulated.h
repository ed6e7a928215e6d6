// Builds the simulated world for a run. Programs that speak Maelstrom's protocol use that world in real-time runs too.
#pragma once

#include <filesystem>
#include <memory>

#include "harness/maelstrom/cluster.h"
#include "harness/settings/settings.h"
#include "harness/sim/simulation.h"

namespace harness {

sim::WorldSetup world_setup(const RunSettings& settings);

struct Simulated {
  // `simulation` is declared last so that it is destroyed first, because its programs refer to `cluster`.
  std::unique_ptr<maelstrom::Cluster> cluster;  // null if the run uses the built-in Dynamo nodes
  std::unique_ptr<sim::Simulation> simulation;
};
// Programs write their standard error to the folder `logs`. If `logs` is empty, that output is not kept.
Simulated make_simulated(const RunSettings& settings, const System& system, const std::filesystem::path& logs);

// Returns an event for the end of the history. It records how many messages were sent, and how many were allowed
// (checkers/cluster/messages.h).
checkers::Event messages_record(const maelstrom::Cluster& cluster, const ProgramSettings& settings);

}  // namespace harness
