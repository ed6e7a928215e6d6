// Draws the settings of each seed of a fuzzing campaign: the cluster, the load and the faults.
//
// Swarm testing (Groce et al., ISSTA 2012): each seed uses only some kinds of faults, because one kind can hide the
// bugs that another would reach. Clusters vary too: three nodes, or quorums of one, fail in ways of their own.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "harness/settings/run_flags.h"
#include "harness/settings/settings.h"

namespace harness {

// The settings that are the same for all seeds. Whatever is left empty is drawn.
struct SwarmFrame {
  std::string workload;              // empty: any workload may be drawn
  std::vector<std::string> nemeses;  // each seed uses some of these nemeses; empty: any that can be simulated
  std::string bug;
  std::string mend;
  std::string mode;                            // empty: any mode may be drawn
  std::vector<std::string> program;            // the user's program (--bin); it requires a `workload`
  std::optional<Millis> time_limit;            // the length of the main phase
  std::optional<double> require_availability;  // least share of operations that is answered in every run
  TypedFlags flags;                            // further flags of `harness run` for every seed, already validated
};

// The shortest mean time between two faults of one kind that is drawn.
inline constexpr Millis kShortestInterval{100};

// The settings of a seed, valid for `system`.
RunSettings draw_swarm(const SwarmFrame& frame, const System& system, uint64_t seed);

// Makes the nodes store in Redis if one of the nemeses needs a storage server.
void provide_storage(RunSettings& settings);

// Nemeses that a simulated run of the built-in store can have on plain disks.
std::vector<std::string> simulated_nemeses();

}  // namespace harness
