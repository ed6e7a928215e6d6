// The phases in which a store recovers from its faults: it settles, answers for every key, and accepts a write.
#include "checkers/durability/recovery.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "harness/base/duration.h"
#include "harness/run/phases.h"
#include "harness/run/write_probe.h"

namespace harness {
namespace {

// The first pause between two checks that a store has recovered. The pause doubles each time, because a check may read
// thousands of keys.
constexpr std::chrono::milliseconds kFirstRecoveryPause{250};

}  // namespace

bool Phases::may_lag() const {
  return !settings_.cluster.linearizable() && settings_.convergence_limit > Millis(0) && settings_.workload != "lock";
}

// A restarted node may answer the ping while it still loads other keys. If nobody saw it refuse them, their loading
// would use up the time to settle. Most keys stay unread, because a read may repair a stale replica.
void Phases::read_early(const std::vector<std::string>& keys) {
  constexpr size_t kOneKeyIn = 10;
  if (ended() || !system_.can(Capability::kBlackBox) || !may_lag() || !clients_->has_unproven_node()) return;
  std::vector<std::string> some;
  for (size_t i = 0; i < keys.size(); i += kOneKeyIn) some.push_back(keys[i]);
  recorder_.phase("early-reads");
  clients_->final_reads(some);
  environment_.loop.run_until([this] { return clients_->idle() || ended(); });
  if (ended()) clients_->abandon("the run was interrupted");
}

// Waits for this long, and watches the replicas meanwhile if they can be dumped.
void Phases::settle_for(Millis time) {
  Loop& loop = environment_.loop;
  if (compares_replicas(settings_, system_)) return dump_stage("before-reads", loop.now() + time, true);
  loop.run_until([this] { return ended(); }, loop.now() + time);
}

// Nothing shows whether writes of another store are still under way. Its replicas get the whole time, from when they
// can use it: so it begins again if a node has come back meanwhile.
void Phases::let_settle() {
  Loop& loop = environment_.loop;
  show("converging");
  // A store of locks is pinged with a release, which every node may refuse.
  const bool can_serve = workloads::data_of(system_.traits().data.front()) != DataType::kLock;
  for (bool again = true; again && !ended();) {
    const int refusing = replicas_->refusing();
    const size_t revived = revived_.size();
    const bool waits_for_one =
        can_serve && refusing == settings_.nodes && loop.now() < healed_ + system_.traits().starts_within;
    if (waits_for_one) {
      loop.run_until([this] { return ended(); }, loop.now() + kFirstRecoveryPause);
    } else {
      settle_for(settings_.convergence_limit);
    }
    if (revived == revived_.size() && (refusing == 0 || !silent_.empty())) return;
    silent_ = wait_for(Replicas::Need::kReady);
    again = waits_for_one || revived < revived_.size() || replicas_->refusing() < refusing;
  }
}

// Repeats the final reads until every key has been read through at least one node. Returns false if time runs out.
bool Phases::read_every_key(std::vector<std::string> keys) {
  show("final reads");
  recorder_.phase("final-reads");
  return retry_until_recovery_limit("no node answers for some keys", [&] {
    // A store that limits its rate answers some more keys in each round.
    for (size_t before = keys.size() + 1; keys.size() < before && !ended();) {
      before = keys.size();
      clients_->final_reads(keys);
      environment_.loop.run_until([this] { return clients_->idle() || ended(); });
      keys = clients_->unanswered();
      if (keys.empty() || !system_.can(Capability::kBlackBox)) break;
    }
    return keys.empty();
  });
}

// Makes the final reads. Then checks that some node accepts a write, unless the store is the built-in one, whose
// writes probe_nodes() tests later.
void Phases::await_recovery(const std::vector<std::string>& keys) {
  Loop& loop = environment_.loop;
  const auto stop = [this] { return ended(); };
  bool readable = read_every_key(keys);
  // A key that has only just come back gets its time to settle too, and the final reads begin anew.
  bool has_time = may_lag();
  const auto last_round = healed_ + system_.traits().starts_within;
  for (int64_t known = 0; readable && has_time && known < clients_->comebacks();) {
    known = clients_->comebacks();
    has_time = loop.now() < last_round;
    healed_ = loop.now() + settings_.convergence_limit;  // each round has the whole time for its answers
    show("converging");
    settle_for(settings_.convergence_limit);
    readable = !ended() && read_every_key(keys);
  }
  if (!readable || ended() || system_.dumps_everything() ||
      !WriteProbe::is_needed(*workloads::kind_of(settings_.workload)))
    return;
  WriteProbe probe(environment_, system_, roster_, *workload_, new_workload(),
                   settings_.cluster.request_timeout + Clients::kReplyGrace);
  retry_until_recovery_limit("no node takes a write", [&] { return probe.run(stop); });
  if (!ended()) recorder_.add(probe.record());
}

// Repeats `attempt` until it succeeds or time runs out, and returns whether it succeeded. A store gets as long to
// recover as it gets to start. One last attempt is made after the deadline, so a failure proves that the store did not
// recover in time.
bool Phases::retry_until_recovery_limit(const std::string& trouble, const std::function<bool()>& attempt) {
  Loop& loop = environment_.loop;
  auto pause = kFirstRecoveryPause;
  for (bool last = false; !attempt(); pause *= 2) {
    // Do not wait for a store that has never acknowledged a write: it did not work before the faults either.
    if (last || ended() || !anything_acknowledged_) return false;
    const auto limit = healed_ + system_.traits().starts_within;
    detail_ = fmt::format("{}; the store has {} to recover", trouble, to_flag(system_.traits().starts_within));
    show(shown_phase_);
    if (loop.run_until([this] { return ended(); }, std::min(loop.now() + pause, limit))) return false;
    last = loop.now() >= limit;
    if (last && !std::exchange(past_recovery_limit_, true)) recorder_.phase(std::string(checkers::kRecoveryLimit));
  }
  return true;
}

}  // namespace harness
