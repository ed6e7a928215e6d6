// The settings of a run: the flags of `harness run` as a struct, and functions that derive further values from them.
#pragma once

#include <chrono>
#include <expected>
#include <filesystem>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "checkers/history.h"
#include "harness/base/random.h"
#include "harness/hosts/ssh/host_list.h"
#include "harness/systems/store_rules.h"
#include "harness/systems/system.h"
#include "nemesis/episodes/episodes.h"
#include "nemesis/nemesis.h"

namespace harness {

using Millis = std::chrono::milliseconds;

inline constexpr int kMaxOldWrites = 100'000;

// How the simulated world begins, and how long its messages and syncs take while there is no fault.
struct WorldSettings {
  std::chrono::microseconds shortest_latency{200};
  std::chrono::microseconds longest_latency{2'000};
  std::chrono::microseconds shortest_sync{100};
  std::chrono::microseconds longest_sync{2'000};
  sim::Share drawn;            // the share of messages and disk syncs with random latency; the others take the minimum
  bool starts_formed = false;  // the nodes begin with the data of a formed cluster (session/formed_cluster.h)
  int old_writes = 0;          // if not 0, they do so too, and that cluster has taken so many writes
  friend bool operator==(const WorldSettings&, const WorldSettings&) = default;
};

// Settings for nodes that speak Maelstrom's protocol (docs/guides/maelstrom.md).
struct ProgramSettings {
  int first_node = 1;              // 1 if the names of the nodes begin at n1, 0 if they begin at n0
  std::string topology;            // one of maelstrom::kTopologies; empty means "total" (a full mesh)
  Millis latency{0};               // the mean extra delay of messages among nodes and services
  std::string latency_dist;        // "uniform", "exponential" or "constant"; empty means "constant"
  bool as_maelstrom = false;       // use Maelstrom's rules wherever they differ from the harness's own
  bool checks_failed_cas = false;  // an error 20 or 22 of a cas says that the key had another value, or none
  // Limits of the checker `messages`; 0: none.
  double most_msgs_per_op = 0;
  Millis most_median_latency{0};
  Millis most_latency{0};
  // Commands (docs/guides/scenarios.md), or empty. A run with a scenario begins with an empty `schedule`.
  std::string invariants;
  std::string scenario;
  // What is printed while the run goes on.
  bool log_stderr = false;
  bool log_sent = false;
  bool log_received = false;
  friend bool operator==(const ProgramSettings&, const ProgramSettings&) = default;
};

// Who finds the replicas of a key: the client (run/routes.h), or the node that client i always asks, node i mod nodes.
enum class Coordination { kClient, kServer };
inline std::vector<std::string> enum_names(Coordination) { return {"client", "server"}; }

struct RunSettings {
  std::string workload = "cart";                // one of workloads::all_workloads()
  std::vector<std::string> nemeses = {"none"};  // names from nemesis::all_nemeses()
  bool all_nemeses = false;                     // --nemesis all: use every nemesis that the hosts support
  std::vector<std::string> nemeses_left_out;    // those that `all` could not use, each as "NAME (why)"
  std::string target = "dynamo";                // the store under test (System::name())
  int nodes = 5;                                // 1 to kMaxNodes
  ClusterSettings cluster;                      // the settings of the store itself, and the seed
  Millis time_limit{20'000};                    // length of the main phase
  double rate = 200;                            // operations per second over all clients; 0: unlimited
  bool no_load = false;                         // clients send nothing in the main phase, whatever the rate
  Coordination coordination = Coordination::kServer;
  int concurrency = 10;  // the number of clients, each with one open operation
  int send_ahead = 0;    // percent of additions that are followed by a pipelined read of their key (operations.h)
  int keys = 0;          // how many keys are in use at a time; 0: two for each client
  workloads::Shape shape;
  Millis nemesis_interval{4'000};              // mean time between two faults of one kind
  std::string partition_shape;                 // how partitions split the nodes; empty: random for each partition
  std::string kill_targets;                    // "one", "minority", "all"; empty: random for each kill
  std::string aim;                             // one of nemesis::all_aims(); empty: random for each fault
  std::optional<Millis> fault_length;          // a fault's mean length; unset: a fraction of nemesis_interval
  std::string disk_rules;                      // what a real node's disk keeps at a power cut; empty: "linux"
  std::string custom;                          // a comma list of the store's custom faults; empty: all
  std::vector<std::string> message_types;      // as in nemesis::Settings, and set only by a search
  bool ends_with_restart = false;              // as in nemesis::Settings, and set only by a search
  std::string upgrade_from;                    // the old version that nodes run until upgraded, or empty
  Millis convergence_limit{30'000};            // the time that replicas get to converge after the last fault
  Millis time_budget{60'000};                  // the time limit for expensive checkers, such as linearizability
  std::optional<double> require_availability;  // least share (0 to 1) of operations that must be answered
  std::filesystem::path store = "store";       // runs are kept in store/<workload>-<nemesis>/<time>/
  bool sim = false;                            // run in the simulated world, on virtual time
  WorldSettings world;                         // the latencies of a simulated run
  SshSettings ssh;
  ProgramSettings programs;
  std::optional<nemesis::Schedule> schedule;  // if set, replayed instead of random operations and faults
  // Set only by a search: these replace the faults that the nemeses would generate. Operations are still generated.
  std::optional<std::vector<nemesis::FaultEvent>> given_faults;
  bool wants_tour = false;                 // --tour: unless the schedule has a tour, a calibration supplies one
  std::vector<std::string> given_tour;     // as Schedule::tour, for a run without a schedule
  bool ages_store = false;                 // the run only writes, as processes that no other run has
  bool calibrates_tour = false;            // the run only tries which nodes the store can do without
  std::vector<nemesis::Burst> bursts;      // set only by a search: if there are any, they replace `rate`
  std::vector<nemesis::Outline> episodes;  // of which those faults and bursts consist
  std::filesystem::path schedule_file;     // where the schedule was read from
  std::filesystem::path trace;             // the file to which a simulated run writes a line per event
  bool json = false;                       // results on standard output, all else on standard error
  bool keep_running = false;               // leave the cluster up after the verdict until ctrl-C
  // If set, the run is shown in a browser at this address. An empty string means the default address.
  std::optional<std::string> dashboard;
  bool live = false;       // check the history while the run goes on
  bool fail_fast = false;  // end the run when such a check finds a violation
  bool verbose = false;
  std::string typed_command;  // a command other than `run` that has started the run, without its seed; or empty
};

inline constexpr int kClientsPerNode = 2;  // the default of --concurrency
inline constexpr int kMaxNodes = 50;
inline constexpr int kMaxConcurrency = 10'000;
inline constexpr int kMaxKeys = 1'000'000;
inline constexpr Millis kMaxTimeLimit = std::chrono::days(7);
inline constexpr int kLongestValue = 32;  // in bytes: no workload generates a longer string

// The settings of `harness run --target SYSTEM --workload WORKLOAD` without further flags. If `workload` is empty, the
// first workload that the system supports is taken.
RunSettings default_settings(const System& system, const std::string& workload = "");

// Checks the settings for values out of range and for conflicts, including the store's own limits. The error is one
// line that names the setting, its value and the limit.
std::expected<void, std::string> validate(const RunSettings& settings, const System& system);

// Returns the nemeses that --nemesis all stands for. Each nemesis in turn is included if it is compatible with the
// settings and with the nemeses included so far. `left_out` gets those that have no time or would excuse every loss.
std::vector<std::string> possible_nemeses(const RunSettings& settings, const System& system,
                                          std::vector<std::string>* left_out = nullptr);

// What the keys of the workload hold.
inline DataType data_of(const RunSettings& settings) { return workloads::data_of(settings.workload); }
inline bool has_transactions(const RunSettings& settings) { return is_transactional(data_of(settings)); }
// The mode that the workload needs, if it needs one.
std::optional<Mode> mode_of_workload(const RunSettings& settings);
// Switches to that mode. Call this function after choosing the workload and the mode.
void follow_workload(RunSettings& settings);
bool changes_members(const RunSettings& settings);  // true if a nemesis adds or removes nodes

// Returns true if R and W default to a majority of N. They do in the linearizable mode (`lin`), and for workloads that
// choose their own consistency mode.
bool by_majorities(const RunSettings& settings);

// The faults of the schedule, or those that a search has given. Empty if the nemeses generate them.
std::span<const nemesis::FaultEvent> listed_faults(const RunSettings& settings);
// The nodes that the tour of this run may cut off.
auto& tour_of(auto& settings) { return settings.schedule ? settings.schedule->tour : settings.given_tour; }
// What the store's rules need to know about the run.
RunConditions conditions_of(const RunSettings& settings);
// Adjusts derived quorums to the number of nodes. Call this function after changing that number.
inline void count_replicas(RunSettings& settings) {
  settings.cluster.rules->follow_nodes(settings.cluster, conditions_of(settings));
}

// How many extra nodes the nemesis `membership` or the schedule needs. The extra nodes get the last numbers, and join
// later.
int spares_needed(const RunSettings& settings);
std::vector<std::string> node_names(int nodes, int first = 1);  // n1, n2, …
// All nodes of a run, with the spares last. With roles, those that serve clients come first.
std::vector<std::string> node_names(const RunSettings& settings);
int serving_nodes(const RunSettings& settings);  // how many nodes the clients talk to at the start

// Returns true if the run ends with final reads. It does, unless `as_maelstrom` is set and Maelstrom makes none for
// this workload.
bool has_final_reads(const RunSettings& settings);

// True if the run dumps the replicas before its final reads.
bool compares_replicas(const RunSettings& settings, const System& system);

// Returns the variant of the register workload to use with these cluster settings.
workloads::Registers registers(const ClusterSettings& cluster);
// Why a later run cannot begin from the data folders of this cluster, as a clause about the store; or "" if it can.
std::string_view why_folders_do_not_suffice(const RunSettings& settings, const System& system);
inline bool starts_formed(const RunSettings& settings) {
  return settings.sim && (settings.world.starts_formed || settings.world.old_writes > 0);
}
inline bool client_driven(const RunSettings& settings) { return settings.coordination == Coordination::kClient; }

// The part of the settings that the nemesis needs.
nemesis::Settings nemesis_settings(const RunSettings& settings);

// The declared guarantees that hold in this run. Empty for the built-in Dynamo, whose guarantees follow from its
// settings.
inline std::optional<checkers::Guarantees> declared_guarantees(const RunSettings& settings) {
  return settings.cluster.rules->guarantees(settings.cluster, conditions_of(settings));
}

// Builds the first record of the history, which describes the test and the guarantees to check.
checkers::TestInfo test_info(const RunSettings& settings, const System& system);

}  // namespace harness
