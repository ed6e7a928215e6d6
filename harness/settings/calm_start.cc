#include "harness/settings/calm_start.h"

#include <algorithm>

#include "checkers/input.h"

namespace harness {
namespace {

// The first writes and the removals take some time, and must end before the first fault.
constexpr Millis kTimeForOperations{500};

}  // namespace

CalmStart calm_start_of(const RunSettings& settings) {
  const ClusterSettings& cluster = settings.cluster;
  const workloads::WorkloadInfo* workload = workloads::find_workload(settings.workload);
  // Only a target file declares a time to settle.
  if (settings.schedule || workload == nullptr || !workload->removes || !cluster.program.empty()) return {};
  const std::optional<checkers::Guarantees> declared = declared_guarantees(settings);
  if (!declared) return {};
  // Without faults, the quiet round tests the removals of carts and sets.
  const bool has_faults = settings.nemeses != std::vector<std::string>{"none"};
  if (!has_faults && has_items(workload->data)) return {};
  const bool merges = declared->merge != checkers::Guarantees().merge;
  const bool may_miss = cluster.one_value() && (declared->order == Order::kEventual || declared->last_write_wins);
  if (!merges && !may_miss) return {};

  const auto settle_time =
      std::chrono::ceil<Millis>(settings.convergence_limit + cluster.repairs_within + checkers::kStarved);
  // A nemesis waits for at least an eighth of its interval.
  const Millis length = settle_time + std::max(Millis(0), kTimeForOperations - settings.nemesis_interval / 8);
  CalmStart calm{settle_time, length, length};
  // A merge may undo a removal that has not settled either. A real run takes that time from its faults, if it has
  // enough.
  if (merges && (settings.sim || settings.time_limit >= 3 * settle_time)) calm.fault_delay += settle_time;
  if (settings.sim) calm.length = calm.fault_delay;
  return calm;
}

nemesis::Schedule delayed_by(const CalmStart& calm, nemesis::Schedule drawn) {
  for (nemesis::FaultEvent& fault : drawn.faults) {
    if (!nemesis::is_at_start(fault.action)) fault.at += calm.fault_delay;
  }
  return drawn;
}

}  // namespace harness
