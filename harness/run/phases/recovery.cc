#include "harness/run/phases/recovery.h"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "checkers/durability/recovery.h"
#include "checkers/durability/resumption.h"
#include "checkers/verdict.h"
#include "harness/base/duration.h"
#include "harness/run/phases/probe.h"
#include "harness/run/phases/rules.h"
#include "harness/run/phases/settling.h"
#include "harness/run/phases/tour.h"
#include "harness/run/phases/write_probe.h"
#include "workloads/quiet_round.h"

namespace harness {
namespace {

// The first pause between two checks that a store has recovered. The pause doubles each time, because a check may read
// thousands of keys.
constexpr std::chrono::milliseconds kFirstRecoveryPause{250};

// Repeats `attempt` until it succeeds or time runs out, and returns whether it succeeded. A store gets as long to
// recover as it gets to start. One last attempt is made after the deadline, so a failure proves that the store did not
// recover in time.
bool retry_until_recovery_limit(Aftermath& after, const std::string& trouble, const std::function<bool()>& attempt) {
  RunContext& run = after.run;
  const Millis time = run.system.traits().starts_within;
  auto pause = kFirstRecoveryPause;
  for (bool last = false; !attempt(); pause *= 2) {
    // Do not wait for a store that has never acknowledged a write: it did not work before the faults either.
    const bool never_worked = run.clients.counts().acknowledged == 0 && !run.killed_at_start;
    if (last || run.ended() || never_worked) return false;
    const auto limit = run.healed + time;
    run.display.show_detail(fmt::format("{}; the store has {} to recover", trouble, to_flag(time)));
    run.sleep_until(std::min(run.loop.now() + pause, limit));
    if (run.ended()) return false;
    last = run.loop.now() >= limit;
    if (last && !std::exchange(after.past_recovery_limit, true))
      run.recorder.phase(std::string(checkers::kRecoveryLimit));
  }
  return true;
}

using KeyList = std::vector<std::string>;

// Returns the keys for which no node has answered.
KeyList read_once(Aftermath& after, const KeyList& keys, FinalReads::Observer observer) {
  after.run.clients.final_reads(keys, std::move(observer));
  after.run.await_clients();
  return after.run.ended() ? keys : after.run.clients.unanswered();
}

// A store that limits its rate answers some more keys in each round.
KeyList read_while_answers_come(Aftermath& after, KeyList keys) {
  size_t before = 0;
  do {
    before = keys.size();
    keys = read_once(after, keys, after.comebacks.observer());
  } while (!keys.empty() && keys.size() < before);
  return keys;
}

// Repeats `read` until every key has been read through at least one node, or time runs out. `read` returns the keys for
// which no node has answered.
void read_all(Aftermath& after, const std::function<KeyList(const KeyList&)>& read) {
  after.run.display.show("final reads");
  after.run.recorder.phase("final-reads");
  KeyList keys = after.keys;
  after.all_keys_read = retry_until_recovery_limit(after, "some keys cannot be read from any node", [&] {
    keys = read(keys);
    return keys.empty();
  });
}

// A key that has only just come back gets its time to settle too, and the final reads begin anew.
void read_all_patiently(Aftermath& after) {
  RunContext& run = after.run;
  const auto read = [&after](const KeyList& keys) { return read_while_answers_come(after, keys); };
  read_all(after, read);
  bool has_time = may_lag(run.settings);
  const auto last_round = run.healed + run.system.traits().starts_within;
  for (int64_t known = 0; after.all_keys_read && has_time && known < after.comebacks.count();) {
    known = after.comebacks.count();
    has_time = run.loop.now() < last_round;
    run.healed = run.loop.now() + run.settings.convergence_limit;  // each round has the whole time for its answers
    run.display.show("converging");
    run.plan.pass_time(run, run.settings.convergence_limit);
    if (run.ended()) return;
    read_all(after, read);
  }
}

class QuietRunClient : public workloads::QuietClient {
 public:
  explicit QuietRunClient(RunContext& run) : run_(run) {}

  Answer carry_out(workloads::Operation operation, size_t node) override {
    if (run_.ended()) return {};
    operation.quiet = true;
    run_.clients.begin_single(std::move(operation), node);
    run_.await_clients();
    const Completion& completion = run_.clients.single_result().completion;
    return {completion.outcome, completion.value};
  }
  checkers::Nanos now() const override { return run_.recorder.now(); }
  bool sleep(checkers::Nanos time) override {
    constexpr std::chrono::seconds kLongWait{5};  // not worth it if the verdict is certain already
    is_needless_ = is_needless_ || (time >= kLongWait && has_violation());
    if (!is_needless_ && time > checkers::Nanos(0)) run_.sleep_until(run_.loop.now() + time);
    return !is_needless_ && !run_.ended();
  }
  bool is_needless() const { return is_needless_; }

 private:
  // Asks only checkers that need nothing from the rest of the run.
  bool has_violation() {
    const checkers::History& history = run_.recorder.settled();
    const std::string of_values(rules_of(history.test).checkers.front());
    const checkers::CheckOptions how{.only = {"convergence", "quorum-reads", "durability", "quiet-writes", of_values}};
    return judge(history, how).verdict == checkers::Verdict::kInvalid;
  }

  RunContext& run_;
  bool is_needless_ = false;
};

void write_quietly(Aftermath& after) {
  RunContext& run = after.run;
  const std::vector<Host>& hosts = run.environment.hosts.hosts();
  std::vector<size_t> nodes;
  for (size_t i = 0; i < hosts.size(); ++i) {
    if (run.roster.has(hosts[i].name) && std::ranges::count(run.silent, hosts[i].name) == 0) nodes.push_back(i);
  }
  if (!after.all_keys_read || run.stopped_early || nodes.empty() || run.clients.counts().acknowledged == 0) return;
  run.display.show("quiet round");
  run.recorder.phase(std::string(checkers::kQuietRound));
  QuietRunClient client(run);
  workloads::QuietRound round(run.recorder.settled(), client, std::move(nodes));
  const auto began = run.loop.now();
  if (retry_until_recovery_limit(after, "no node accepts writes", [&] { return round.run() || client.is_needless(); }))
    run.healed += run.loop.now() - began;  // the round does not use up the store's time to recover
}

void probe_write(Aftermath& after) {
  RunContext& run = after.run;
  const std::optional<workloads::Probe>& how = usage_of(data_of(run.settings)).probe;
  if (!after.all_keys_read || !how) return;
  WriteProbe probe = WriteProbe::of_workload(run, *how);
  retry_until_recovery_limit(after, "no node accepts writes", [&probe] { return probe.run(); });
  if (!run.ended()) run.recorder.add(probe.record());
}

// A healthy store may refuse to remove what it does not have, or not yet. So each other kind of write is about
// something that the first kind has put in, before the pause between two attempts.
void try_other_kinds_of_write(Aftermath& after, const workloads::KindUsage& usage) {
  RunContext& run = after.run;
  const std::vector<std::string> untried = untried_kinds(checkers::Operations(run.recorder.settled()));
  WriteProbe basis = WriteProbe::of_workload(run, *usage.probe, usage.operations.front().f);
  for (const workloads::OperationForm& form : usage.operations) {
    const std::string f(form.f);
    if (!std::ranges::contains(untried, f) || !form.keyed || !form.writes({})) continue;
    const bool is_basis = &form == &usage.operations.front();
    WriteProbe follower = WriteProbe::following(basis, f);
    WriteProbe& probe = is_basis ? basis : follower;
    if (!is_basis) basis.run();
    retry_until_recovery_limit(after, "no node accepts " + f, [&] {
      const bool is_accepted = probe.run();
      if (!is_accepted && !is_basis) basis.run();
      return is_accepted;
    });
    if (run.ended()) return;
    checkers::Event record = probe.record();
    record.value.set("must_succeed", true);
    run.recorder.add(std::move(record));
  }
}

void repeat_unresumed_operations(Aftermath& after) {
  RunContext& run = after.run;
  if (!after.all_keys_read) return;
  if (const workloads::KindUsage& usage = usage_of(data_of(run.settings)); usage.probe)
    return try_other_kinds_of_write(after, usage);
  if (!rules_of(data_of(run.settings)).opaque) return;
  const std::optional<std::vector<std::string>>& may_fail = run.system.traits().may_fail;
  std::map<std::string, WriteProbe> probes;
  for (const checkers::Operations all(run.recorder.settled()); const auto& [f, newest] : unresumed_operations(all)) {
    if (!may_fail || !std::ranges::contains(*may_fail, f)) probes.emplace(f, WriteProbe::repeating(run, newest));
  }
  for (auto& [f, probe] : probes) {
    retry_until_recovery_limit(after, "no node accepts " + f, [&probe] { return probe.run(); });
    if (run.ended()) return;
    checkers::Event record = probe.record();
    if (may_fail) record.value.set("must_succeed", true);
    run.recorder.add(std::move(record));
  }
  // An integrity check may expect that the system has finished the work that these operations began.
  if (!probes.empty() && run.system.traits().integrity != Traits::Integrity::kNone)
    pass_time_idly(run, run.settings.convergence_limit);
}

void evaluate_rules(Aftermath& after) {
  RunContext& run = after.run;
  if (!after.all_keys_read || !run.system.can(Capability::kRules)) return;
  run.display.show("rules");
  for (checkers::Event& record : ask_rules(run.environment, run.system, run.settings.cluster, run.recorder.settled())) {
    if (!run.ended()) run.recorder.add(std::move(record));
  }
}

void power_cycle(RunContext& run) {
  run.faults.stop_watching();
  if (run.stopped_early) return;
  run.display.show("power cycle");
  run.recorder.phase("power-cycle");
  std::string problem;
  run.environment.worker.run_and_wait([&run, &problem](Hosts& hosts) {
    if (auto killed = hosts.cut_power(); !killed) problem = killed.error();
    for (const Host& host : hosts.hosts()) {
      if (!run.roster.has(host.name)) continue;
      const auto restarted = hosts.apply_to(nemesis::FaultEvent::Action::kRestart, {host.name});
      if (!restarted) problem = restarted.error();
    }
  });
  if (!problem.empty()) run.display.note("power cycle: " + problem);
  run.await_nodes(Replicas::Need::kReady);
  if (!run.ended()) dump_briefly(run, "after-power-cycle");
}

}  // namespace

void take_step(RecoveryStep step, Aftermath& after) {
  RunContext& run = after.run;
  switch (step) {
    case RecoveryStep::kReadAll:
      return read_all(after, [&after](const KeyList& keys) { return read_once(after, keys, nullptr); });
    case RecoveryStep::kReadAllPatiently:
      return read_all_patiently(after);
    case RecoveryStep::kTour:
      return take_tour(after);
    case RecoveryStep::kTrialTour:
      return take_trial_tour(run);
    case RecoveryStep::kQuietRound:
      return write_quietly(after);
    case RecoveryStep::kProbeWrite:
      return probe_write(after);
    case RecoveryStep::kRepeatOperations:
      return repeat_unresumed_operations(after);
    case RecoveryStep::kRules:
      return evaluate_rules(after);
    case RecoveryStep::kDumpAgain:
      return dump_briefly(run, "after-reads");
    case RecoveryStep::kProbeNodes:
      return probe_nodes(run.environment, run.system, run.roster, run.recorder, [&run] { return run.ended(); });
    case RecoveryStep::kPowerCycle:
      return power_cycle(run);
  }
}

}  // namespace harness
