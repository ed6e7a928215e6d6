#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "checkers/common/deletions.h"
#include "checkers/common/effects.h"
#include "checkers/judge/coverage.h"
#include "checkers/promises.h"
#include "checkers/transactions/models.h"
#include "checkers/verdict.h"
#include "harness/base/duration.h"
#include "harness/settings/settings.h"

namespace harness {
namespace {

// Describes the limits that the checker `messages` enforces; empty if there are none.
std::string limits_of_messages(const ProgramSettings& p) {
  std::vector<std::string> limits;
  if (p.most_msgs_per_op > 0)
    limits.push_back(fmt::format("{} messages between servers per operation", p.most_msgs_per_op));
  if (p.most_median_latency > Millis(0))
    limits.push_back("a median stable latency of " + to_flag(p.most_median_latency));
  if (p.most_latency > Millis(0)) limits.push_back("a stable latency of " + to_flag(p.most_latency));
  return limits.empty() ? "" : fmt::format("at most {}", fmt::join(limits, ", "));
}

// Returns the effects that the run's faults may have, such as killed nodes, wiped disks or wrong clocks. These effects
// decide which guarantees are checked.
std::vector<std::string> effects_of(const RunSettings& s) {
  using checkers::Effect;
  using nemesis::Nemesis;
  const auto drawn = [&s](bool Nemesis::*kind) { return nemesis::any_of(s.nemeses, kind); };
  const RunConditions run = conditions_of(s);
  bool kills = drawn(&Nemesis::kills) || (s.ends_with_restart && !s.schedule);
  bool wipes = drawn(&Nemesis::loses_disks) ||
               (drawn(&Nemesis::changes_members) && nemesis_settings(s).removes_members) ||
               drawn(&Nemesis::needs_storage_server) || (run.power_cuts && !s.cluster.declared.survives_power_loss);
  for (const nemesis::FaultEvent& fault : listed_faults(s)) {
    kills = kills || nemesis::kills(fault.action);
    wipes = wipes || nemesis::wipes(fault.action);
  }
  std::vector<std::string> effects;
  if (kills) effects.emplace_back(checkers::to_string(Effect::kDown));
  if (wipes || (kills && s.cluster.declared.may_lose_at_kill))
    effects.emplace_back(checkers::to_string(Effect::kDiskLost));
  if (run.wrong_clocks) effects.emplace_back(checkers::to_string(Effect::kClockOff));
  return effects;
}

// Nothing is excused in a linearizable store, and replicas that nothing repairs never settle. Maelstrom's workloads
// keep to their own operations, except for the one that target files can declare a merge for.
bool has_quiet_round(const checkers::TestInfo& test, const Procedure& procedure) {
  const checkers::Promises promises(test);
  return std::ranges::count(procedure.recovery, RecoveryStep::kQuietRound) > 0 && rules_of(test).replicated &&
         (test.drawn_by.empty() || test.drawn_by == "g-set" || checkers::deletes_keys(test)) &&
         !promises.guarantees.linearizable() && promises.mended && !test.has(checkers::kNoFinalReads);
}

}  // namespace

checkers::TestInfo test_info(const RunSettings& settings, const System& system) {
  checkers::TestInfo test;
  test.workload = name_of(data_of(settings));
  if (test.workload != settings.workload) test.drawn_by = settings.workload;
  test.nemesis = settings.nemeses;
  test.effects = effects_of(settings);
  // Maelstrom passes nodes that need no message, and so cannot be hurt by a partition.
  test.needs_faults =
      !settings.programs.as_maelstrom &&
      (settings.schedule ? !settings.schedule->faults.empty() : settings.nemeses != std::vector<std::string>{"none"});
  test.nemeses_left_out = settings.nemeses_left_out;
  test.system = system.name();
  test.guarantees = declared_guarantees(settings);
  test.seed = settings.cluster.seed;
  const std::vector<std::string> nodes = node_names(settings);
  test.nodes = {nodes.begin(), nodes.begin() + serving_nodes(settings)};
  test.backends = {nodes.begin() + serving_nodes(settings), nodes.begin() + settings.nodes};
  test.replicas = settings.cluster.replicas;
  test.read_quorum = settings.cluster.read_quorum;
  test.write_quorum = settings.cluster.write_quorum;
  test.mode = to_string(settings.cluster.mode());
  test.client_driven = client_driven(settings);
  test.merge = to_string(settings.cluster.merge);
  test.segregated_carts = settings.cluster.cart_layout == workloads::CartLayout::kSegregated;
  test.storage = to_string(settings.cluster.storage);
  if (has_transactions(settings)) {
    const std::string& promised = settings.cluster.isolation;
    test.isolation = promised.empty() ? name_of(checkers::transactions::Model{}) : promised;
  }
  system.record(settings.cluster, test);
  for (const Capability capability : system.traits().capabilities) {
    if (capability == Capability::kDump && !compares_replicas(settings, system)) continue;
    const bool of_siblings = capability == Capability::kSiblings || capability == Capability::kContexts;
    if (!of_siblings || !settings.cluster.one_value()) test.capabilities.emplace_back(to_string(capability));
  }
  if (workloads::find_workload(settings.workload)->retried && system.can(Capability::kRequestIds))
    test.capabilities.emplace_back(to_string(Capability::kOperationIds));
  if (!has_final_reads(settings)) test.capabilities.emplace_back(checkers::kNoFinalReads);
  if (has_quiet_round(test, system.procedure(settings.cluster))) test.capabilities.emplace_back(checkers::kQuietRound);
  test.require_availability = settings.require_availability;
  test.convergence_limit = settings.convergence_limit;
  if (compares_replicas(settings, system)) test.convergence_limit += system.traits().repairs_within;
  test.promises = checkers::derive_promises(test);
  if (const std::string limits = limits_of_messages(settings.programs); !limits.empty()) {
    test.promises.push_back({"messages", checkers::Promise::Status::kPromised, limits});
  }
  return test;
}

}  // namespace harness
