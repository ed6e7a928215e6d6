#include "harness/settings/settings.h"

#include <fmt/format.h>

#include <algorithm>

#include "harness/base/duration.h"
#include "harness/settings/subjects.h"
#include "harness/systems/dumps.h"
#include "workloads/workload.h"

namespace harness {
namespace {

// Prefers a workload that runs with the store's usual settings.
std::string first_workload_of(const System& system) {
  const Traits& traits = system.traits();
  std::string first;
  for (const workloads::WorkloadInfo& workload : workloads::all_workloads()) {
    std::string name(workload.name);
    if (std::ranges::count(traits.data, name) == 0) continue;
    if (!traits.settings_by_workload.contains(name)) return name;
    if (first.empty()) first = name;
  }
  return first.empty() ? std::string(workloads::all_workloads().back().name) : first;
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
  settings.concurrency = kClientsPerNode * serving_nodes(settings);
  return settings;
}

std::expected<void, std::string> validate(const RunSettings& settings, const System& system) {
  // The name of the workload is checked first, because the other checks look the workload up.
  if (auto known = check_name("workload", settings.workload, workloads::all_workloads()); !known) return known;
  return first_error({check_flags_of_other_stores(settings, system), check_faults(settings, system),
                      check_cluster(settings, system), check_load(settings, system), check_schedule(settings, system),
                      check_verdict(settings, system), check_programs(settings, system),
                      system.check(settings.cluster, settings.workload, settings.nodes)});
}

Checked check_time(std::string_view what, Millis value, Millis least, Millis most) {
  if (value < least)
    return std::unexpected(fmt::format("{0} must be at least {2}, not {1}", what, to_flag(value), to_flag(least)));
  if (value > most)
    return std::unexpected(fmt::format("{0} must be at most {2}, not {1}", what, to_flag(value), to_flag(most)));
  return {};
}

std::optional<Mode> mode_of_workload(const RunSettings& settings) {
  const workloads::WorkloadInfo* workload = workloads::find_workload(settings.workload);
  return workload != nullptr && workload->order ? std::optional(mode_for(*workload->order)) : std::nullopt;
}

void follow_workload(RunSettings& settings) {
  settings.cluster.set_final_mode(mode_of_workload(settings).value_or(settings.cluster.mode()));
}

bool by_majorities(const RunSettings& settings) {
  return settings.cluster.linearizable() || mode_of_workload(settings);
}

std::span<const nemesis::FaultEvent> listed_faults(const RunSettings& settings) {
  if (settings.schedule) return settings.schedule->faults;
  if (settings.given_faults) return *settings.given_faults;
  return {};
}

RunConditions conditions_of(const RunSettings& s) {
  const auto may_happen = [&s](bool (*is_meant)(nemesis::FaultEvent::Action)) {
    const auto has_action = [is_meant](const std::string& name) {
      const nemesis::Nemesis* found = nemesis::find_nemesis(name);
      return found != nullptr && std::ranges::any_of(found->actions, is_meant);
    };
    return std::ranges::any_of(s.nemeses, has_action) ||
           std::ranges::any_of(listed_faults(s), is_meant, &nemesis::FaultEvent::action);
  };
  return {.nodes = s.nodes,
          .data = data_of(s),
          .by_majorities = by_majorities(s),
          .wrong_clocks = may_happen(nemesis::sets_clock_wrong),
          .power_cuts = may_happen(nemesis::loses_unsynced)};
}

bool compares_replicas(const RunSettings& settings, const System& system) {
  const Dumps* dumps = system.traits().dumps;
  if (dumps != nullptr && !dumps->covers(data_of(settings))) return false;
  return system.can(Capability::kDump) && settings.cluster.replicas >= system.traits().min_dumped_replicas &&
         rules_of(data_of(settings)).replicated;
}

workloads::Registers registers(const ClusterSettings& cluster) {
  if (cluster.linearizable()) return workloads::Registers::kLinear;
  return cluster.plain ? workloads::Registers::kPlain : workloads::Registers::kSiblings;
}

std::vector<std::string> node_names(const RunSettings& settings) {
  if (settings.cluster.roles.empty())
    return node_names(settings.nodes + settings.cluster.spares, settings.programs.first_node);
  std::vector<std::string> names;
  for (const bool serves : {true, false}) {
    for (const nemesis::Role& role : settings.cluster.roles) {
      if (role.serves_clients == serves) names.append_range(role.nodes);
    }
  }
  return names;
}

int serving_nodes(const RunSettings& settings) {
  int count = settings.nodes;
  for (const nemesis::Role& role : settings.cluster.roles)
    count -= role.serves_clients ? 0 : static_cast<int>(role.nodes.size());
  return count;
}

std::vector<std::string> node_names(int nodes, int first) {
  std::vector<std::string> names;
  for (int i = 0; i < nodes; ++i) names.push_back(fmt::format("n{}", first + i));
  return names;
}

}  // namespace harness
