// Picks random settings for each seed of a fuzzing campaign: the cluster, the load and the faults.
//
// This is swarm testing (Groce et al., ISSTA 2012): each seed uses only some kinds of faults, because one kind of fault
// can mask the bugs that another would trigger. The cluster varies too, because some bugs appear only with three nodes,
// or with a quorum of one. What is chosen depends on the kind of store (strategy.h).
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/settings/run_flags.h"
#include "harness/settings/settings.h"
#include "workloads/workload.h"

namespace harness {

struct Ageing;
class SearchStrategy;

// What a search learns about a store before its first seed. The times say how long a user's program leaves its clients
// unserved (pace.h), and are 0 if it does not.
struct Pace {
  Millis start{0};                                   // after its start
  Millis election{0};                                // after the node that sends most is paused
  Millis recovery{0};                                // at that node, after it is resumed
  std::vector<std::string> message_types = {};       // what its nodes have sent each other
  std::vector<nemesis::TakeoverStep> takeover = {};  // the first steps by which another node took its place
  std::vector<nemesis::CrashSite> crash_sites = {};  // of a database (calibration.h), as are the next four
  int operations = 50;                               // that an episode can afford
  int clients = 0;                                   // that a seed can afford
  std::map<std::string, std::string> wrappers = {};  // as in Testbed::Work
  bool has_threads = false;                          // as in Testbed::Work
  // Of a replicated database. By workload: the nodes that a new cluster can do without, one at a time.
  std::map<std::string, std::vector<std::string>> tours = {};
  uint64_t work_of_start = 0;                   // of a database: the system calls of its first start
  bool starts_formed = false;                   // it starts much sooner from the folders of a cluster that has formed
  std::shared_ptr<const Pace> alone = nullptr;  // its pace with one node, if it keeps its promises so
  std::shared_ptr<Ageing> ageing = nullptr;     // if it can be aged (ageing.h)
};

// The settings that are the same for all seeds. Whatever is left empty is picked at random for each seed.
struct SwarmFrame {
  std::string target;                // the store as the user named it; empty: by its own name
  std::string workload;              // empty: each seed picks a workload at random
  std::vector<std::string> nemeses;  // each seed uses some of these nemeses; empty: any that can be simulated
  std::string bug;
  std::string plugin_file;
  std::optional<Mode> mode;          // if not set, each seed picks one at random
  std::vector<std::string> program;  // the user's program (--bin); it requires a `workload`
  std::optional<Millis> time_limit;  // the length of the main phase
  TypedFlags flags;                  // further flags of `harness run` for every seed, already validated
  Pace pace;
  std::vector<std::string> workloads;   // if not empty, each seed has one of these as `workload`
  std::vector<std::string> beside_all;  // the nemeses of --nemesis all,LIST: half of the seeds have only these
  std::optional<bool> has_tours;        // if not set, seeds have them unless `nemeses` leaves out partitions
};

// The lower bound for the randomly picked nemesis interval, which is the mean time between two faults of one kind.
inline constexpr Millis kShortestInterval{100};

// What a seed chooses from.
struct SeedChoices {
  const SwarmFrame& frame;
  const System& system;
  workloads::Random& random;
};
// A row of a strategy's table. It changes the run of some seeds, and returns whether this is one of them. It need not
// look at the user's flags: a change is dropped if it contradicts them, or makes the run impossible.
using Variation = bool (*)(RunSettings&, const SeedChoices&);

// Returns random run settings, determined by `seed` and valid for `system`.
RunSettings draw_swarm(const SwarmFrame& frame, const SearchStrategy& strategy, uint64_t seed);

// Whether draw_swarm() finds settings that fit the frame. Otherwise it would never return.
bool can_draw_swarm(const SwarmFrame& frame, const SearchStrategy& strategy);

// Returns the nemeses for a simulated run of the built-in store. Leaves out those that need a storage server or an
// older program.
std::vector<std::string> simulated_nemeses();

// ---- The parts from which the strategies generate their runs

// The store's default settings in the simulated world.
RunSettings simulated_run(const System& system, const std::string& workload = "");
// Whether the settings are valid, and leave time for their faults.
bool is_possible(const RunSettings& settings, const System& system);

// Whether the run has a fault in the first start, or begins with an old version.
bool needs_first_start(const RunSettings& settings);

// Sets the --disk-rules of `frame` if the run has faults to which they apply, and else none.
void use_disk_rules(RunSettings& settings, const SwarmFrame& frame);
// Sets the program and the flags of `frame`, and what follows from them, the workload and the number of nodes.
void use_program(RunSettings& settings, const SwarmFrame& frame);

template <typename T>
const T& one_of(const std::vector<T>& choices, workloads::Random& random) {
  return choices[random.below(choices.size())];
}

inline constexpr Millis kMaxLatency{40}, kMaxSync{300};
void draw_latencies(RunSettings& settings, workloads::Random& random);
// For nodes that answer at once: some seconds of many operations, and any faults that the frame and the store allow.
void draw_load(RunSettings& settings, const SwarmFrame& frame, workloads::Random& random);
void draw_nemeses(RunSettings& settings, const SwarmFrame& frame, const System& system, workloads::Random& random);
// Turns the run into one with an outage of minutes to days (nemesis/long_outage.h), in place of its other faults. It
// keeps its cluster, and about its number of operations.
void stretch_to_outage(RunSettings& settings, const SeedChoices& choices);
// Sets the rate at which so many operations fill the main phase.
void spread_over_the_run(int operations, RunSettings& settings);

// Some of these nemeses. There may be none, but "none" comes only alone.
std::vector<std::string> some_of(std::vector<std::string> nemeses, workloads::Random& random);
bool allows(const SwarmFrame& frame, std::string_view nemesis);

}  // namespace harness
