// Builds the world for a simulated run, and for programs that speak Maelstrom's protocol also in real time.
#pragma once

#include <filesystem>
#include <memory>

#include "harness/maelstrom/cluster.h"
#include "harness/settings/settings.h"
#include "harness/sim/simulation.h"

namespace harness {

struct Simulated {
  // The simulation is destroyed first, because its programs refer to the cluster.
  std::unique_ptr<maelstrom::Cluster> cluster;  // null if the nodes are the built-in node cores
  std::unique_ptr<sim::Simulation> simulation;
};
// Programs write their standard error to the folder `logs`. If `logs` is empty, that output is not kept.
Simulated make_simulated(const RunSettings& settings, const System& system, const std::filesystem::path& logs);

// The event at the end of the history that says how many messages were sent, and which limits were set on their number
// (checkers/cluster/messages.h).
checkers::Event messages_record(const maelstrom::Cluster& cluster, const ProgramSettings& settings);

}  // namespace harness
