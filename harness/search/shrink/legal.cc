#include "harness/search/shrink/legal.h"

#include <algorithm>

#include "nemesis/conditions.h"

namespace harness {

namespace {

// Quorums are derived from the number of nodes, and guarantees from the quorums.
bool guarantees_more(const RunSettings& candidate, const RunSettings& original) {
  const checkers::Guarantees none, now = declared_guarantees(candidate).value_or(none),
                                   before = declared_guarantees(original).value_or(none);
  return now.order > before.order || now.spare_disks(candidate.nodes) > before.spare_disks(original.nodes);
}

std::vector<Millis> times_of_operations(const RunSettings& settings) {
  std::vector<Millis> times;
  for (const nemesis::OperationEvent& operation : settings.schedule->operations) times.push_back(operation.at);
  return times;
}

// A limit on a share, a mean or a median holds for all operations together. A correct store may miss it on some of
// them, such as those that it need not answer during a fault, or while it starts.
bool keeps_enough_operations(const RunSettings& candidate, const RunSettings& original) {
  const std::vector<Millis> kept = times_of_operations(candidate), all = times_of_operations(original);
  if (candidate.programs.most_msgs_per_op > 0 || candidate.programs.most_median_latency > Millis(0)) return kept == all;
  if (candidate.require_availability.value_or(1) >= 1) return std::ranges::includes(all, kept);
  if (!candidate.schedule->faults.empty()) return kept == all;
  return kept.size() <= all.size() && std::equal(kept.rbegin(), kept.rend(), all.rbegin());
}

// The time for which some node runs. A simulation costs nothing while all are paused.
Millis time_awake(const RunSettings& settings) {
  using Action = nemesis::FaultEvent::Action;
  std::set<std::string> paused;
  Millis awake{0}, since{0};
  const auto pass = [&](Millis until) {
    if (std::ssize(paused) < settings.nodes) awake += until - since;
    since = until;
  };
  for (const nemesis::FaultEvent& fault : settings.schedule->faults) {
    pass(fault.at);
    for (const std::string& node : fault.nodes) {
      if (fault.action == Action::kPause) paused.insert(node);
      if (fault.action == Action::kResume) paused.erase(node);
    }
  }
  pass(settings.time_limit);
  return awake;
}

bool has_same_pace(const RunSettings& candidate, const RunSettings& original) {
  const WorldSettings &now = candidate.world, &before = original.world;
  return candidate.nodes == original.nodes && candidate.coordination == original.coordination &&
         candidate.cluster.seed == original.cluster.seed && candidate.cluster.storage == original.cluster.storage &&
         now.shortest_latency <= before.shortest_latency && now.longest_latency <= before.longest_latency &&
         now.shortest_sync <= before.shortest_sync && now.longest_sync <= before.longest_sync;
}

}  // namespace

bool has_performance_limits(const RunSettings& settings) {
  const ProgramSettings& limits = settings.programs;
  return settings.require_availability || limits.most_msgs_per_op > 0 || limits.most_median_latency > Millis(0) ||
         limits.most_latency > Millis(0);
}

std::string why_illegal(const RunSettings& candidate, const RunSettings& original, int min_nodes) {
  if (candidate.cluster.request_timeout < original.cluster.request_timeout) return "less time for a request";
  if (candidate.convergence_limit < original.convergence_limit) return "less time to converge";
  if (candidate.nodes < std::min(original.nodes, min_nodes)) return "too few nodes";
  if (guarantees_more(candidate, original)) return "stronger guarantees";
  if (time_awake(candidate) > time_awake(original) + std::chrono::minutes(2))
    return "nodes that run through a long outage";

  const std::vector<nemesis::FaultEvent>&faults = candidate.schedule->faults, &before = original.schedule->faults;
  const std::vector<std::string> none = {"none"};
  if (candidate.nemeses == none && original.nemeses != none && !faults.empty())
    return "the guarantees of a run without faults";

  const bool limited = has_performance_limits(candidate);
  if (limited && !has_same_pace(candidate, original)) return "the same performance from a different cluster";
  if (limited && !keeps_enough_operations(candidate, original)) return "the same performance for other operations";
  const auto needs_calm = [&all = original.cluster.faults.custom](const nemesis::FaultEvent& fault) {
    const auto custom = std::ranges::find(all, fault.custom, &nemesis::CustomFault::name);
    return nemesis::needs_calm(fault.action) && (custom == all.end() || !custom->is_routine);
  };
  if ((limited || std::ranges::any_of(faults, needs_calm)) &&
      nemesis::lasts_longer(faults, before, candidate.time_limit))
    return "a longer fault";

  // A schedule that was written by hand may break conditions on purpose.
  const std::set<std::string> accepted = nemesis::broken_conditions(nemesis_settings(original), before);
  for (const std::string& broken : nemesis::broken_conditions(nemesis_settings(candidate), faults)) {
    if (!accepted.contains(broken)) return broken;
  }
  return "";
}

}  // namespace harness
