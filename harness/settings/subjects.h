// Declares the flags of a run, grouped by topic. Each topic has one source file that defines and validates its flags.
#pragma once

#include <string_view>
#include <vector>

#include "harness/base/checks.h"
#include "harness/settings/run_flags.h"

namespace harness {

// Headings of --help.
inline constexpr std::string_view kWhatFlags = "What to test";
inline constexpr std::string_view kClusterFlags = "The cluster";
inline constexpr std::string_view kLoadFlags = "Operations and faults";
inline constexpr std::string_view kVerdictFlags = "The verdict";
inline constexpr std::string_view kOutputFlags = "Output";

// cluster.cc: the nodes, and where they run.
std::vector<RunFlag> node_count_flags();
std::vector<RunFlag> cluster_flags();
// Returns the command-line flags that name the run's hosts, each preceded by a space. Returns "" for a run on this
// machine.
std::string hosts_arguments(const SshSettings& ssh);
Checked check_cluster(const RunSettings& settings, const System& system);
// Returns the command that starts a node's storage server, such as redis-server. Empty if the nodes use none.
std::vector<std::string> storage_server(const RunSettings& settings, const System& system);

// load.cc: what clients do.
std::vector<RunFlag> load_flags();
Checked check_load(const RunSettings& settings, const System& system);

// faults.cc: the nemeses, or a schedule.
std::vector<RunFlag> fault_flags();
Checked check_faults(const RunSettings& settings, const System& system);
Checked check_schedule(const RunSettings& settings, const System& system);

// verdict.cc: what is required of the store, and how it is judged.
std::vector<RunFlag> verdict_flags();
Checked check_verdict(const RunSettings& settings, const System& system);

// idle_flags.cc: flags that do nothing for this store. Those with FlagRow::only_for are always refused; others only if
// the user typed them, because the header of any store's schedule may list them.
Checked check_flags_of_other_stores(const RunSettings& settings, const System& system);
Checked check_typed_flags(const TypedFlags& typed, const RunSettings& settings, const System& system);

// programs.cc: nodes that speak Maelstrom's protocol.
std::vector<RunFlag> program_flags();
Checked check_programs(const RunSettings& settings, const System& system);

// output.cc: what is printed and stored.
std::vector<RunFlag> output_flags();

Checked check_time(std::string_view what, Millis value, Millis least, Millis most = Millis::max());

}  // namespace harness
