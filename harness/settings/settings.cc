#include "harness/settings/settings.h"

#include <fmt/format.h>

#include <algorithm>

#include "checkers/judge/checker.h"
#include "harness/base/duration.h"
#include "harness/settings/subjects.h"
#include "workloads/workload.h"

namespace harness {
namespace {

std::string first_workload_of(const System& system) {
  std::string name;
  for (const workloads::WorkloadInfo& workload : workloads::all_workloads()) {
    name = workload.name;
    const bool listed = std::count(system.traits().data.begin(), system.traits().data.end(), name) > 0;
    if (listed) break;
  }
  return name;
}

}  // namespace

RunSettings default_settings(const System& system, const std::string& workload) {
  const Traits& traits = system.traits();
  RunSettings settings;
  settings.target = traits.name;
  settings.workload = workload.empty() ? first_workload_of(system) : workload;
  settings.cluster = system.settings_for(settings.workload);
  settings.nodes = traits.nodes;
  settings.convergence_limit = traits.convergence_limit.value_or(traits.settles_within);
  settings.concurrency = kClientsPerNode * settings.nodes;
  return settings;
}

tl::expected<void, std::string> validate(const RunSettings& settings, const System& system) {
  // The name of the workload is checked first, because the other checks look the workload up.
  if (auto known = check_name("workload", settings.workload, workloads::all_workloads()); !known) return known;
  return first_error({check_flags_of_other_stores(settings, system), check_faults(settings, system),
                      check_cluster(settings, system), check_load(settings, system), check_schedule(settings, system),
                      check_verdict(settings, system), check_programs(settings, system),
                      system.check(settings.cluster, settings.workload, settings.nodes)});
}

Checked check_time(std::string_view what, Millis value, Millis least, Millis most) {
  if (value < least) return tl::unexpected(fmt::format("{} {} is less than {}", what, to_flag(value), to_flag(least)));
  if (value > most) return tl::unexpected(fmt::format("{} {} exceeds {}", what, to_flag(value), to_flag(most)));
  return {};
}

std::optional<Mode> mode_of_workload(const RunSettings& settings) {
  const workloads::WorkloadInfo* workload = workloads::find_workload(settings.workload);
  return workload != nullptr && workload->order ? std::optional(mode_for(*workload->order)) : std::nullopt;
}

void follow_workload(RunSettings& settings) {
  if (const auto mode = mode_of_workload(settings)) settings.cluster.set_mode(*mode);
  // Mode lin implies `plain`, and a schedule's header that has both flags would be rejected.
  if (settings.cluster.linearizable()) settings.cluster.plain = false;
}

bool by_majorities(const RunSettings& settings) {
  return settings.cluster.linearizable() || settings.cluster.quorums == Quorums::kMajorities ||
         mode_of_workload(settings);
}

void derive_quorums(const RunSettings& run, ClusterSettings& cluster, ChosenQuorums chosen) {
  const bool on_all_nodes = cluster.quorums == Quorums::kByMode || cluster.quorums == Quorums::kMajorities;
  if (on_all_nodes && !chosen.replicas) cluster.replicas = run.nodes;
  const auto derived = [&](int usual) {
    if (by_majorities(run)) return majority(cluster.replicas);
    return cluster.quorums == Quorums::kChosen ? usual : std::min(usual, cluster.replicas);
  };
  if (!chosen.read) cluster.read_quorum = derived(cluster.read_quorum);
  if (!chosen.write) cluster.write_quorum = derived(cluster.write_quorum);
}

bool compares_replicas(const RunSettings& settings, const System& system) {
  return system.can(Capability::kDump) && settings.cluster.replicas >= system.traits().min_dumped_replicas &&
         checkers::is_stored(name_of(data_of(settings)));
}

workloads::Registers registers(const ClusterSettings& cluster) {
  if (cluster.linearizable()) return workloads::Registers::kLinear;
  return cluster.plain ? workloads::Registers::kPlain : workloads::Registers::kSiblings;
}

std::vector<std::string> node_names(int nodes, int first) {
  std::vector<std::string> names;
  for (int i = 0; i < nodes; ++i) names.push_back(fmt::format("n{}", first + i));
  return names;
}

}  // namespace harness
