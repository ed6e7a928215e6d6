// Picks random settings for each seed of a fuzzing campaign: the cluster, the load and the faults.
//
// This is swarm testing (Groce et al., ISSTA 2012): each seed uses only some kinds of faults, because one kind of fault
// can mask the bugs that another would trigger. The cluster varies too, because some bugs appear only with three nodes,
// or with a quorum of one.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "harness/settings/run_flags.h"
#include "harness/settings/settings.h"

namespace harness {

// How long a user's program leaves its clients unserved (pace.h). A time is 0 if it does not.
struct Pace {
  Millis start{0};                                   // after its start
  Millis election{0};                                // after the node that sends most is paused
  Millis recovery{0};                                // at that node, after it is resumed
  std::vector<std::string> message_types = {};       // what its nodes have sent each other
  std::vector<nemesis::TakeoverStep> takeover = {};  // the first steps by which another node took its place
};

// The settings that are the same for all seeds. Whatever is left empty is picked at random for each seed.
struct SwarmFrame {
  std::string workload;              // empty: each seed picks a workload at random
  std::vector<std::string> nemeses;  // each seed uses some of these nemeses; empty: any that can be simulated
  std::string bug;
  std::string plugin_file;
  std::optional<Mode> mode;                    // if not set, each seed picks one at random
  std::vector<std::string> program;            // the user's program (--bin); it requires a `workload`
  std::optional<Millis> time_limit;            // the length of the main phase
  std::optional<double> require_availability;  // the minimum share of operations answered in each run
  TypedFlags flags;                            // further flags of `harness run` for every seed, already validated
  Pace pace;                                   // of `program`
};

// The lower bound for the randomly picked nemesis interval, which is the mean time between two faults of one kind.
inline constexpr Millis kShortestInterval{100};

// Returns random run settings, determined by `seed` and valid for `system`.
RunSettings draw_swarm(const SwarmFrame& frame, const System& system, uint64_t seed);

// Whether draw_swarm() finds settings that fit the frame. Otherwise it would never return.
bool can_draw_swarm(const SwarmFrame& frame, const System& system);

// Sets the program and the flags of `frame`, and what follows from them, the workload and the number of nodes.
void use_program(RunSettings& settings, const SwarmFrame& frame);

// Makes the nodes store in Redis if one of the nemeses needs a storage server.
void provide_storage(RunSettings& settings);

// Returns the nemeses for a simulated run of the built-in store. Leaves out those that need a storage server or an
// older program.
std::vector<std::string> simulated_nemeses();

}  // namespace harness
