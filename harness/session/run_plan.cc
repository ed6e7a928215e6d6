#include "harness/session/run_plan.h"

#include <algorithm>
#include <chrono>

#include "checkers/quiet/quiet_writes.h"
#include "harness/run/members/member_changes.h"
#include "harness/run/members/member_commands.h"
#include "harness/run/phases/settling.h"
#include "harness/settings/worlds.h"

namespace harness {
namespace {

int keys_at_once(const RunSettings& settings) {
  if (settings.keys > 0) return settings.keys;
  const workloads::WorkloadInfo& workload = *workloads::find_workload(settings.workload);
  return std::max(workload.least_keys, static_cast<int>(workload.keys_per_client * settings.concurrency));
}

void complete_load(workloads::Load& load, const RunSettings& settings, const System& system) {
  load.keys_at_once = keys_at_once(settings);
  load.registers = registers(settings.cluster);
  load.layout = settings.cluster.cart_layout;
  load.shape = settings.shape;
  load.cas = system.can(Capability::kCas);
  load.tags = system.can(Capability::kContexts) && !settings.cluster.one_value();
  load.half_reads = settings.programs.as_maelstrom;
  load.run_length = static_cast<int64_t>(settings.rate * std::chrono::duration<double>(settings.time_limit).count());
}

}  // namespace

RunPlan run_plan(const RunSettings& settings, const System& system) {
  RunPlan plan{system.procedure(settings.cluster)};
  complete_load(plan.load, settings, system);
  plan.member_handler = system.traits().membership != nullptr ? MemberChanges::create : MemberCommands::create;
  plan.pass_time = compares_replicas(settings, system) ? pass_time_dumping : pass_time_idly;
  const WorldKind& world = world_of(settings, system);
  plan.time_step = world.time_step;
  plan.load.run_length = world.run_length.value_or(plan.load.run_length);
  const checkers::TestInfo test = test_info(settings, system);
  if (!test.has(checkers::kQuietRound)) std::erase(plan.recovery, RecoveryStep::kQuietRound);
  // In a sum, two wrong increments can hide each other, unless dumps name them. Registers bring their own single
  // writes.
  const bool hides_losses = usage_of(data_of(settings)).has_increments
                                ? test.guarantees && test.has(checkers::kQuietRound)
                                : checkers::may_undo_writes(test);
  plan.load.single_writes = hides_losses && !rules_of(test).overwrites;
  if (settings.calibrates_tour) {
    plan.settling.clear();
    plan.recovery = {RecoveryStep::kTrialTour};
  } else if (!has_final_reads(settings)) {
    plan.settling.clear();
    plan.recovery.clear();
  } else if (!settings.schedule && !plan.load.tags) {
    // Later writes would overwrite the evidence of a lost write, unless causal contexts reveal the loss anyway.
    plan.at_each_fault = &workloads::Workload::leave_recent_keys_alone;
  }
  return plan;
}

}  // namespace harness
