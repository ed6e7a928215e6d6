// What each seed of a fuzzing campaign tries: the shape of the cluster, the load, the faults.
//
// Swarm testing (Groce et al., ISSTA 2012): which kinds of faults there are at all is drawn first. A seed without some
// of them gets further with the others, and a cluster of three nodes or quorums of one fail in ways of their own.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "harness/settings/run_flags.h"
#include "harness/settings/settings.h"

namespace harness {

// What is not drawn. Everything empty: all is.
struct SwarmFrame {
  std::string workload;              // empty: any
  std::vector<std::string> nemeses;  // each seed has some of these; empty: of all that can be simulated
  std::string bug;
  std::string mend;
  std::string mode;                  // empty: any
  std::vector<std::string> program;  // of the user's own, where the system runs one; then there is a workload, too
  std::optional<Millis> time_limit;  // of the main phase
  std::optional<double> require_availability;  // least share of operations that is answered in every run
  TypedFlags flags;                            // further flags of `harness run` that every seed has; they can be read
};

// Faults of one kind follow each other no faster than this, as a mean.
inline constexpr Millis kShortestInterval{100};

// The settings of a seed, valid for `system`.
RunSettings draw_swarm(const SwarmFrame& frame, const System& system, uint64_t seed);

// Where the nemeses need a storage server under each node, the nodes get one.
void provide_storage(RunSettings& settings);

// Nemeses that a simulated run of the built-in store can have on plain disks.
std::vector<std::string> simulated_nemeses();

}  // namespace harness
