// The settings of a run by subject. Each subject has one file with its flags and the checks of their values.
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
// The flags that name the hosts of a run, each after a space; empty if it runs on this machine.
std::string hosts_arguments(const SshSettings& ssh);
Checked check_cluster(const RunSettings& settings, const System& system);
// The command of the storage server under each node; empty if there is none.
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

// programs.cc: nodes that speak Maelstrom's protocol.
std::vector<RunFlag> program_flags();
Checked check_programs(const RunSettings& settings, const System& system);

// output.cc: what is printed and stored.
std::vector<RunFlag> output_flags();

Checked check_time(std::string_view what, Millis value, Millis least, Millis most = Millis::max());

}  // namespace harness
