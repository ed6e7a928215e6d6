// The world of a simulated run, and of one whose nodes speak on their standard streams, simulated or not.
#pragma once

#include <filesystem>
#include <memory>

#include "harness/maelstrom/cluster.h"
#include "harness/settings/settings.h"
#include "harness/sim/simulation.h"

namespace harness {

struct Simulated {
  // In order of dependence: the world goes first, and its programs with it.
  std::unique_ptr<maelstrom::Cluster> cluster;  // null: nodes are cores
  std::unique_ptr<sim::Simulation> simulation;
};
// `logs`: a folder for what programs write to their standard error; empty: it is lost.
Simulated make_simulated(const RunSettings& settings, const System& system, const std::filesystem::path& logs);

// For the end of the history: how many messages there were, and which limits they had (checkers/cluster/messages.h).
checkers::Event messages_record(const maelstrom::Cluster& cluster, const ProgramSettings& settings);

}  // namespace harness
