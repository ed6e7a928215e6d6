#include "harness/run/phases/settling.h"

#include <fmt/format.h>

#include <chrono>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "harness/base/duration.h"
#include "harness/run/base/repeated_command.h"
#include "harness/run/replicas/convergence.h"
#include "harness/systems/padding.h"

namespace harness {
namespace {

constexpr char kBeforeReads[] = "before-reads";

// The caller sets the stage and the times of `options`.
void record_dumps(RunContext& run, ConvergenceOptions options) {
  options.deadline += run.system.traits().repairs_within;
  options.stop = [&run] { return run.ended(); };
  options.look = [&run](int64_t differing) {
    run.display.show_detail(differing > 0 ? fmt::format("{} keys differ between replicas", with_commas(differing))
                                          : "");
    if (run.settings.verbose)
      run.display.note(fmt::format("{}: {} keys differ between replicas", run.display.phase(), differing));
  };
  Convergence convergence = wait_for_convergence(run.loop, run.replicas, run.recorder, options);
  const Padding padding(run.settings.cluster.value_padding);
  for (checkers::Dump& dump : convergence.dumps) {
    padding.remove_from(dump);
    run.recorder.add(std::move(dump));
  }
}

void await_equal_dumps(RunContext& run) {
  run.display.show("converging");
  // If a node is dead, the replicas cannot converge: do not wait.
  const Millis limit = run.silent.empty() ? run.settings.convergence_limit : Millis(0);
  record_dumps(run, {.stage = kBeforeReads, .deadline = run.loop.now() + limit, .record_polls = true});
}

// A restarted node may answer the ping while it still loads other keys. If nobody saw it refuse them, their loading
// would use up the time to settle. Most keys stay unread, because a read may repair a stale replica.
void read_early(Aftermath& after) {
  constexpr size_t kOneKeyIn = 10;
  RunContext& run = after.run;
  if (after.keys.empty() || !may_lag(run.settings) || !run.clients.has_unproven_node()) return;
  std::vector<std::string> some;
  for (size_t i = 0; i < after.keys.size(); i += kOneKeyIn) some.push_back(after.keys[i]);
  run.recorder.phase("early-reads");
  run.clients.final_reads(some, after.comebacks.observer());
  run.await_clients();
}

// A role that never gets ready is not reported here. The final reads and the rules show what it has cost.
void await_backends(RunContext& run) {
  const std::vector<Host>& hosts = run.environment.hosts.hosts();
  if (run.settings.cluster.roles.empty()) return;
  for (auto i = static_cast<size_t>(serving_nodes(run.settings)); i < hosts.size(); ++i) {
    bool has_ended = false;
    const RepeatedCommand ready(*run.environment.io, run.system.launch(run.settings.cluster, hosts, i).ready,
                                run.healed + run.system.traits().starts_within, [&](const auto&) { has_ended = true; });
    run.loop.run_until([&] { return has_ended || run.ended(); });
  }
}

// For a store that does not show whether writes are still under way. Its replicas get the whole time, from when they
// can use it: so it begins again if a node has come back meanwhile.
void wait_whole_time(Aftermath& after) {
  constexpr Millis kPause{250};
  RunContext& run = after.run;
  if (after.keys.empty()) return;
  run.display.show("converging");
  for (bool again = true; again && !run.ended();) {
    const int refusing = run.replicas.refusing();
    const int restarts = after.exits.late_restarts();
    const bool waits_for_one =
        refusing == serving_nodes(run.settings) && run.loop.now() < run.healed + run.plan.serves_within;
    if (waits_for_one) {
      pass_time_idly(run, kPause);
    } else {
      run.plan.pass_time(run, run.settings.convergence_limit);
    }
    if (restarts == after.exits.late_restarts() && (refusing == 0 || !run.silent.empty())) return;
    run.await_nodes(Replicas::Need::kReady);
    again = waits_for_one || restarts < after.exits.late_restarts() || run.replicas.refusing() < refusing;
  }
}

}  // namespace

void take_step(SettlingStep step, Aftermath& after) {
  RunContext& run = after.run;
  switch (step) {
    case SettlingStep::kAwaitEqualDumps:
      return await_equal_dumps(run);
    case SettlingStep::kAwaitReady:
      return run.await_nodes(Replicas::Need::kReady);
    case SettlingStep::kAwaitReadyUnlessSilent:
      if (run.silent.empty()) run.await_nodes(Replicas::Need::kReady);
      return;
    case SettlingStep::kAwaitBackends:
      return await_backends(run);
    case SettlingStep::kReadEarly:
      return read_early(after);
    case SettlingStep::kWaitWholeTime:
      return wait_whole_time(after);
  }
}

bool may_lag(const RunSettings& settings) {
  return !settings.cluster.linearizable() && settings.convergence_limit > Millis(0) &&
         !rules_of(data_of(settings)).exclusive;
}

void pass_time_idly(RunContext& run, Millis time) { run.sleep_until(run.loop.now() + time); }

void pass_time_dumping(RunContext& run, Millis time) {
  const auto end = run.loop.now() + time;
  record_dumps(run, {.stage = kBeforeReads, .deadline = end, .not_before = end, .record_polls = true});
}

void dump_briefly(RunContext& run, const std::string& stage) {
  constexpr std::chrono::seconds kLimit{3};  // for read repairs and late acknowledgements
  record_dumps(run, {.stage = stage, .deadline = run.loop.now() + kLimit});
}

}  // namespace harness
