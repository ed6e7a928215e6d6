#include "harness/settings/settings.h"

#include <fmt/format.h>

#include <algorithm>

#include "harness/base/duration.h"
#include "harness/settings/subjects.h"
#include "workloads/workload.h"

namespace harness {
namespace {

Checked check_flags_of_other_stores(const RunSettings& settings, const System& system) {
  for (const RunFlag& flag : run_flags()) {
    if (flag.only_for.empty() || flag.only_for == system.name()) continue;
    if (const auto value = flag.write(settings))
      return tl::unexpected(fmt::format("--{} {} has no effect: the target is {}", flag.name, *value, settings.target));
  }
  return {};
}

}  // namespace

RunSettings default_settings(const System& system) {
  const Traits& traits = system.traits();
  RunSettings settings;
  settings.target = traits.name;
  settings.cluster = traits.settings;
  settings.derived_quorums = traits.every_node_is_a_replica;
  settings.nodes = traits.nodes;
  settings.memory_mb = traits.memory_mb;
  settings.custom_faults = traits.custom_faults;
  settings.elects_within = traits.elects_within;
  if (system.can(Capability::kStandardStreams)) settings.convergence_limit = traits.settles_within;
  settings.concurrency = kClientsPerNode * settings.nodes;
  for (const workloads::WorkloadInfo& workload : workloads::all_workloads()) {
    settings.workload = workload.name;
    if (system.check(settings.cluster, data_of(settings), settings.nodes)) break;
  }
  return settings;
}

tl::expected<void, std::string> validate(const RunSettings& settings, const System& system) {
  // The name of the workload is checked first, because the other checks look the workload up.
  if (auto known = check_name("workload", settings.workload, workloads::all_workloads()); !known) return known;
  return first_error({check_flags_of_other_stores(settings, system), check_faults(settings, system),
                      check_cluster(settings, system), check_load(settings, system), check_schedule(settings, system),
                      check_verdict(settings, system), check_programs(settings, system),
                      system.check(settings.cluster, data_of(settings), settings.nodes)});
}

Checked check_time(std::string_view what, Millis value, Millis least, Millis most) {
  if (value < least) return tl::unexpected(fmt::format("{} {} is less than {}", what, to_flag(value), to_flag(least)));
  if (value > most) return tl::unexpected(fmt::format("{} {} exceeds {}", what, to_flag(value), to_flag(most)));
  return {};
}

std::string data_of(const RunSettings& settings) {
  const auto data = workloads::kind_of(settings.workload);
  return data ? std::string(workloads::name_of(*data)) : settings.workload;  // validate() refuses an unknown name
}

bool has_transactions(const RunSettings& settings) {
  const std::string data = data_of(settings);
  return data == "append" || data == "txn-register";
}

bool by_majorities(const RunSettings& settings) {
  const workloads::WorkloadInfo* workload = workloads::find_workload(settings.workload);
  return settings.cluster.mode == "lin" || (workload != nullptr && !workload->mode.empty());
}

void count_replicas(RunSettings& settings) {
  if (!settings.derived_quorums) return;
  ClusterSettings& cluster = settings.cluster;
  cluster.replicas = settings.nodes;
  for (int* quorum : {&cluster.read_quorum, &cluster.write_quorum})
    *quorum = by_majorities(settings) ? majority(cluster.replicas) : std::min(*quorum, cluster.replicas);
}

workloads::Registers registers(const ClusterSettings& cluster) {
  if (cluster.mode == "lin") return workloads::Registers::kLinear;
  return cluster.plain ? workloads::Registers::kPlain : workloads::Registers::kSiblings;
}

workloads::CartLayout cart_layout(const ClusterSettings& cluster) {
  return cluster.cart_layout == "segregated" ? workloads::CartLayout::kSegregated : workloads::CartLayout::kObject;
}

std::vector<std::string> node_names(int nodes, int first) {
  std::vector<std::string> names;
  for (int i = 0; i < nodes; ++i) names.push_back(fmt::format("n{}", first + i));
  return names;
}

}  // namespace harness
