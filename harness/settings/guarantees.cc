// How much of a store's declared guarantees holds in a run.

#include <algorithm>

#include "harness/settings/settings.h"

namespace harness {
namespace {

// A write that was acknowledged by W nodes outlives W - 1 of their disks.
std::optional<int> lost_disks_of(const RunSettings& s, const checkers::Guarantees& declared) {
  const ClusterSettings& c = s.cluster;
  const std::optional<int> survived = declared.survives_lost_disks;
  if (c.quorums == Quorums::kNamed) {
    if (survived) return std::min(*survived, c.write_quorum - 1);
  } else if (c.write_quorum != (by_majorities(s) ? majority(c.replicas) : 1)) {
    return c.write_quorum - 1;  // the user has chosen W
  }
  if (survived) return std::min(*survived, s.nodes - 1);
  return !declared.survives_kill || loses_power_unprepared(s) ? std::optional(0) : std::nullopt;
}

}  // namespace

std::optional<checkers::Guarantees> declared_guarantees(const RunSettings& s) {
  const ClusterSettings& c = s.cluster;
  if (!c.declared) return std::nullopt;
  checkers::Guarantees held = *c.declared;
  held.order = order_of(c);
  held.survives_lost_disks = lost_disks_of(s, held);
  // Quorums and time stamps give read-after-write only as long as the clocks are right.
  held.last_write_wins =
      held.last_write_wins && (held.order == Order::kEventual || (!held.linearizable() && spoils_clocks(s)));
  if (c.quorums == Quorums::kNamed) held.copies = c.replicas;
  if (c.declares_merge && has_items(data_of(s)) && !held.linearizable()) held.merge = to_string(c.merge);
  // For Maelstrom's nodes the workload says what they must keep. Its transactions need not converge.
  if (!c.program.empty()) {
    held.survives_lost_disks = c.write_quorum - 1;
    held.converges = !has_transactions(s);
  }
  return held;
}

bool spoils_clocks(const RunSettings& s) {
  const auto spoils = [](const nemesis::FaultEvent& fault) {
    return nemesis::info(fault.action).effect == checkers::Effect::kClockOff;
  };
  return nemesis::any_of(s.nemeses, &nemesis::Nemesis::spoils_clocks) ||
         (s.schedule && std::ranges::any_of(s.schedule->faults, spoils));
}

bool loses_power_unprepared(const RunSettings& s) {
  if (s.cluster.survives_power_loss()) return false;
  const auto cuts = [](const std::string& name) {
    const nemesis::Nemesis* found = nemesis::find_nemesis(name);
    return found != nullptr && std::ranges::any_of(found->actions, nemesis::loses_unsynced);
  };
  return std::ranges::any_of(s.nemeses, cuts) ||
         (s.schedule && std::ranges::any_of(s.schedule->faults, nemesis::loses_unsynced, &nemesis::FaultEvent::action));
}

}  // namespace harness
