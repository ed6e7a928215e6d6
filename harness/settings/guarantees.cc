// What a store other than the built-in Dynamo guarantees in a run.

#include <algorithm>

#include "harness/settings/settings.h"

namespace harness {
namespace {

std::optional<int> lost_disks_of(const RunSettings& s) {
  const ClusterSettings& c = s.cluster;
  if (c.quorums == ClusterSettings::Quorums::kNamed && c.survives_lost_disks)
    return std::min(*c.survives_lost_disks, c.write_quorum - 1);
  const bool chosen_quorum =
      c.quorums != ClusterSettings::Quorums::kNamed && c.write_quorum != (by_majorities(s) ? majority(c.replicas) : 1);
  if (chosen_quorum || !c.program.empty()) return c.write_quorum - 1;  // Maelstrom's workloads say what nodes must keep
  if (c.survives_lost_disks) return std::min(*c.survives_lost_disks, s.nodes - 1);
  return c.storage == "memory" || loses_power_unprepared(s) ? std::optional(0) : std::nullopt;
}

}  // namespace

std::optional<checkers::Guarantees> declared_guarantees(const RunSettings& s) {
  if (!s.declares_guarantees) return std::nullopt;
  using Order = checkers::Guarantees::Order;
  const Order order = order_of(s.cluster);
  return checkers::Guarantees{
      .order = order,
      .survives_kill = s.cluster.storage != "memory",
      .survives_lost_disks = lost_disks_of(s),
      .last_write_wins = order == Order::kEventual && !s.cluster.conflicts.empty(),
      // Maelstrom's transaction workloads promise an isolation level, but not that the nodes ever converge.
      .converges = s.cluster.program.empty() || !has_transactions(s),
      .copies =
          s.cluster.quorums == ClusterSettings::Quorums::kNamed ? std::optional(s.cluster.replicas) : std::nullopt,
      .survives_power_loss = s.cluster.survives_power_loss};
}

bool loses_power_unprepared(const RunSettings& s) {
  if (s.cluster.survives_power_loss) return false;
  const auto cuts = [](const std::string& name) {
    const nemesis::Nemesis* found = nemesis::find_nemesis(name);
    return found != nullptr && std::ranges::any_of(found->actions, nemesis::loses_unsynced);
  };
  return std::ranges::any_of(s.nemeses, cuts) ||
         (s.schedule && std::ranges::any_of(s.schedule->faults, nemesis::loses_unsynced, &nemesis::FaultEvent::action));
}

}  // namespace harness
