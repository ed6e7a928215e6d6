#include "checkers/durability/recovery.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <map>
#include <ranges>
#include <set>

#include "checkers/common/effects.h"
#include "checkers/common/looks.h"
#include "checkers/common/members.h"
#include "checkers/common/starved.h"
#include "checkers/durability/key_ends.h"
#include "checkers/durability/resumption.h"
#include "checkers/durability/tour.h"
#include "checkers/explain.h"
#include "checkers/input.h"
#include "checkers/semantics/kind_rules.h"

namespace checkers {
namespace {

// Tracks whether the final reads of one key were answered.
class KeyRecovery {
 public:
  void note(const Operation& operation) {
    if (operation.final()) {
      finals_.push_back(&operation);
    } else if (operation.is(Op::kAcquire, Op::kRelease)) {
      holders_ += !operation.ok() ? 0 : operation.is(Op::kAcquire) ? 1 : -1;
      in_doubt_ = in_doubt_ || operation.outcome == Outcome::kInfo;
      if (operation.ok() && operation.is(Op::kRelease)) last_release_ = &operation;
    } else {
      written_ = written_ || (!operation.is(Op::kRead) && !operation.failed());
    }
  }

  // True if some final read succeeded. A queue counts as answered only once it reported that it is empty.
  bool answered() const {
    return std::any_of(finals_.begin(), finals_.end(), [](const Operation* read) {
      return read->ok() && (!read->is(Op::kDequeue) || read->result().is_null());
    });
  }

  // True if the store must answer a final read of this key. For a lock, the final read is an acquire, which need not
  // succeed if the lock may still be held. For example, an earlier acquire of unknown outcome may hold the lock.
  bool needs_answer() const {
    if (finals_.empty()) return written_;
    if (!finals_.front()->is(Op::kAcquire)) return true;
    const auto is_open = [](const Operation* acquire) { return acquire->outcome == Outcome::kInfo; };
    const bool taken = std::any_of(finals_.begin(), finals_.end(), is_open) && !is_open(finals_.back());
    return holders_ == 0 && !in_doubt_ && !taken;
  }

  // Returns each node's last final read, if all of these reads began after `limit` and none succeeded. Otherwise
  // returns an empty list.
  std::vector<const Operation*> failures(const std::vector<std::string>& nodes, Nanos limit) const {
    std::vector<const Operation*> found;
    for (const std::string& node : nodes) {
      const auto last = std::find_if(finals_.rbegin(), finals_.rend(),
                                     [&node](const Operation* read) { return read->node() == node; });
      if (last == finals_.rend() || (*last)->start() < limit || (*last)->ok()) return {};
      found.push_back(*last);
    }
    return found;
  }

  const Operation* last_release() const { return last_release_; }

 private:
  std::vector<const Operation*> finals_;
  bool written_ = false;
  // The following members are used only if the key is a lock.
  int holders_ = 0;
  bool in_doubt_ = false;
  const Operation* last_release_ = nullptr;
};

std::string key_in_words(const std::string& key) { return key.empty() ? "the accounts" : "\"" + key + "\""; }

// When the store had to begin its recovery, and how to say that a time is counted from then.
struct Heal {
  Nanos time;
  std::string_view since;
};

Witness unanswered_witness(const std::string& key, const KeyRecovery& recovery, std::vector<const Operation*> failures,
                           bool others_answered, Heal heal) {
  constexpr size_t kQuoted = 3;
  const Nanos waited = failures.front()->start() - heal.time;
  failures.resize(std::min(failures.size(), kQuoted));
  std::vector<std::string> errors;
  for (const Operation* read : failures) {
    const std::string node = read->node() + ": ", error = excerpt(read->field("error").string());
    errors.push_back(error.starts_with(node) ? error : node + error);
  }
  Text text = Text("It began {} {}, and still every node failed to answer it (errors: {}).", duration(waited),
                   heal.since, join(errors, "; "));
  if (const Operation* release = recovery.last_release()) {
    text += Text("\nThe lock should have been free since {}.", with_outcome(*release));
    failures.push_back(release);
  }
  text += others_answered ? "\nFinal reads of other keys had succeeded." : "\nNo other key was answered either.";
  return prove(others_answered ? Anomaly::kKeyIsRefused : Anomaly::kNoRecovery,
               {{failures.front(), mention(*failures.front())}}, text,
               {.conclusion = failures.front()->is(Op::kEcho) ? "At the end of the run, no node serves requests." : "",
                .key = key,
                .also = failures});
}

Witness read_only_witness(const Event& probe, Heal heal, bool is_of_one_kind) {
  std::vector<std::string> nodes, errors;
  for (const auto& [node, error] : probe.value["errors"].map()) {
    nodes.push_back(node);
    errors.push_back(fmt::format("{}: {}", node, excerpt(error.string())));
  }
  const std::string& f = probe.value["f"].string();
  const Text what = is_of_one_kind
                        ? Text(
                              "No \"{}\" succeeds at the end of the run.\nSuch operations had succeeded before, and "
                              "all keys could be read.\nThey",
                              f)
                        : Text(
                              "The store accepts no writes at the end of the run.\nAll keys could be read, but no "
                              "node acknowledged a write.\nWrites");
  return prove(Anomaly::kWritesAreRefused, {},
               what + Text(" were still failing {} {}.\nThe last \"{}\" got these errors: {}.",
                           duration(probe.time - heal.time), heal.since, f, join(errors, "; ")),
               {.events = {probe.index}, .replicas = nodes});
}

// After the final reads, the harness tries more writes. This returns the record of the first that no node acknowledged,
// or null.
const Event* refused_write(const CheckerInput& input) {
  const std::vector<const Event*>& records = input.operations.faults();
  const auto probe = std::ranges::find_if(
      records, [](const Event* each) { return each->f == kWriteProbeRecord && each->value["node"].is_null(); });
  return probe == records.end() ? nullptr : *probe;
}

// The phase "heal" is recorded only after the harness has waited for the nodes, which may be much later.
Heal end_of_faults(const CheckerInput& input) {
  const Nanos heal = input.history.phase_time("heal").value_or(Nanos(0));
  const std::vector<const Event*>& records = input.operations.faults();
  const auto last = std::find_if(records.rbegin(), records.rend(),
                                 [heal](const Event* record) { return record->time <= heal && !is_look(record->f); });
  if (last == records.rend()) return {heal, "after the workload had ended"};
  return {(*last)->time, effect_of(**last) == Effect::kUp
                             ? "after the harness had restarted the killed or crashed nodes"
                             : "after the last fault"};
}

bool is_cut_short(const History& history) {
  return history.phase_time(kCutShort) ||
         (history.test.guarantees && history.phase_time("main") && !history.phase_time("end"));
}

// Why unanswered keys are not a violation in this run.
struct Excuse {
  Unknown kind;
  std::string why, advice;
};

std::optional<Excuse> excuse_for_silence(const CheckerInput& input, Nanos limit, bool all_silent) {
  if (!input.history.withheld.empty())
    return Excuse{Unknown::kNotSimulated, input.history.withheld + kNotSimulated, kAdviceForNotSimulated};
  if (input.starved()) return Excuse{Unknown::kBusyMachine, starvation_of(input.history), kAdviceForBusyMachine};
  // Damage may show at any later start. But a single node that keeps nothing is as new after a kill, and a store that
  // has served since it last forgot something cannot be waiting for that.
  const auto damages = [](const Event* fault) { return effect_of(*fault) == Effect::kDiskLost; };
  const auto follows_last_loss = [&input](const Operation& each) {
    return each.ok() && !each.is(Op::kRead) && !input.lost_disks.beyond(0, each.start());
  };
  const bool is_as_new = input.promises.kill_loses_disk && members_ever(input.history).size() == 1;
  const bool must_bear_it = is_as_new || input.promises.guarantees.may_lose;
  if (std::ranges::none_of(input.operations.faults(), damages) &&
      (must_bear_it || (all_silent && std::ranges::any_of(input.operations.all(), follows_last_loss))))
    return std::nullopt;
  const std::optional<Guarantees>& declared = input.history.test.guarantees;
  const std::optional<Nanos> lost = input.lost_disks.beyond(declared ? declared->survives_lost_disks.value_or(0) : 0);
  if (!lost || *lost >= limit) return std::nullopt;
  return Excuse{
      Unknown::kLostDisks,
      fmt::format("nodes lost their data at {}, and the store may be unable to recover without it", seconds(*lost)),
      advice_for_lost_data(input)};
}

// Names what the final reads have not reached, although the store has recovered.
void note_unread(const CheckerInput& input, const std::set<std::string>& answering, int64_t other_keys,
                 Result& result) {
  if (input.promises.store.is_external()) {
    const auto of_load = [](const Operation& each) { return !each.field("final").boolean(); };
    std::set<std::string> unused(input.history.test.nodes.begin(), input.history.test.nodes.end());
    for (auto each = input.operations.all().begin(); each != input.operations.all().end() && !unused.empty(); ++each) {
      if (of_load(*each)) unused.erase(each->invocation->fields["node"].string());
    }
    result.leave_out(Gap::kNodesWithoutClient, std::ssize(unused), join(std::vector(unused.begin(), unused.end())));
    const std::vector<const Event*>& faults = input.operations.faults();
    const auto restart =
        std::find_if(faults.begin(), faults.end(), [](const Event* fault) { return effect_of(*fault) == Effect::kUp; });
    const auto follows = [&](const Operation& each) {
      return each.ok() && of_load(each) && each.invoked > (*restart)->index;
    };
    if (restart != faults.end() && std::none_of(input.operations.all().begin(), input.operations.all().end(), follows))
      result.leave_out(Gap::kWritesAfterRestart, std::ssize((*restart)->value["nodes"].list()));
  }
  const KindRules& rules = rules_of(input.history.test);
  if (rules.opaque) {
    for (const std::string& f : untried_kinds(input.operations))
      result.leave_out(Gap::kOperationsAfterFaults, 1, "\"" + f + "\"");
  }
  const int64_t heals = std::max<int64_t>(1, std::ranges::count(input.history.phases, "heal", &Phase::name));
  result.leave_out(Gap::kSettleTime, std::ssize(input.history.final_read_rounds()) - heals);
  if (rules.exclusive) return result.leave_out(Gap::kHeldLocks, other_keys);
  std::vector<std::string> idle = members_at_end(input.history);
  std::erase_if(idle, [&answering](const std::string& node) { return answering.contains(node); });
  if (!idle.empty()) result.summary += "; no final read was answered by " + join(idle);
  result.leave_out(Gap::kUnreadNodes, std::ssize(idle), join(idle));
}

void note_keys(const Operation& operation, std::map<std::string, KeyRecovery>& keys) {
  if (const auto keys_in_value = rules_of(operation.kind).keys_in_value) {
    for (const std::string& key : keys_in_value(operation)) keys[key].note(operation);
    return;
  }
  if (!operation.is(Op::kTxn)) keys[operation.key()].note(operation);
  for (const KeyStep& step : steps_of(operation)) {
    if (step.writes || operation.final()) keys[step.key].note(operation);
  }
}

}  // namespace

const char* advice_for_lost_data(const CheckerInput& input) {
  if (input.lost_disks.are_all_bounded()) return LostDisks::kAdviceIfBounded;
  if (!input.promises.guarantees.may_lose_all_at_power_cut()) return LostDisks::kAdvice;
  return "with survives_power_loss = false a power cut may take all of a node's data, so keys written before it cannot "
         "be checked: set may_lose_seconds in its place if only the latest writes are at risk, or lower --key-life "
         "(operations per key) so that fresh keys are used afterwards";
}

Promise recovery_promise() {
  return {
      "recovery", Promise::Status::kPromised,
      "at the end of the run, once nodes have had time to start, every key can be read and some node accepts writes"};
}

bool has_recovery_to_judge(const CheckerInput& input) { return has_final_reads_or_row(input, "recovery"); }

Result check_recovery(const CheckerInput& input) {
  Result result = result_of("recovery", recovery_promise().text);
  if (input.history.test.workload.empty())
    return result.refuse({Unknown::kOtherData, "only the harness's own histories record when the faults ended"});
  std::map<std::string, KeyRecovery> keys;
  std::set<std::string> answering;  // the nodes that answered a final read, also before or during a tour
  const bool has_tour = input.history.phase_time(kTour).has_value();
  ProgressMeter progress(input.options, "recovery", input.operations.all().size());
  for (const Operation& operation : input.operations.all()) {
    if (!progress.advance()) return result;
    const bool is_at_the_end = operation.final() || (has_tour && operation.field("final").boolean());
    if (is_at_the_end && operation.ok()) answering.insert(operation.answering_node());
    note_keys(operation, keys);
  }

  const std::vector<std::string> nodes = members_at_end(input.history);
  const Heal heal = end_of_faults(input);
  const Nanos limit = input.history.phase_time(kRecoveryLimit).value_or(Nanos::max());
  const int64_t answered =
      std::count_if(keys.begin(), keys.end(), [](const auto& key) { return key.second.answered(); });
  const std::optional<Excuse> excuse = excuse_for_silence(input, limit, answered == 0);
  int64_t unanswered = 0;
  List named;
  Findings findings;
  for (const auto& key : keys) {
    if (key.second.answered() || !key.second.needs_answer()) continue;
    ++unanswered;
    if (named.size() < kListed) named.emplace_back(key.first);
    const std::vector<const Operation*> failures = key.second.failures(nodes, limit);
    if (failures.empty() || excuse) continue;
    findings.add([&] { return unanswered_witness(key.first, key.second, failures, answered > 0, heal); });
  }

  result.evidence = {{"keys answered at the end", answered},
                     {"nodes that answered", static_cast<int64_t>(answering.size())}};
  const auto note_excuse = [&] {
    if (!excuse) return;
    result.summary += "; " + excuse->why;
    result.doubt(excuse->kind, excuse->advice);
  };
  if (unanswered > 0) {
    constexpr size_t kNamed = 5;
    std::vector<std::string> first;
    for (size_t i = 0; i < std::min(kNamed, named.size()); ++i) first.push_back(key_in_words(named[i].string()));
    result.summary = fmt::format("{} of {} could not be read through any node at the end of the run: {}{}", unanswered,
                                 count(answered + unanswered, "key"), join(first), named.size() > kNamed ? ", …" : "");
    note_excuse();
  } else if (const Event* probe = refused_write(input)) {
    const bool is_of_one_kind = rules_of(input.history.test).opaque || probe->value["must_succeed"].boolean();
    const std::string& f = probe->value["f"].string();
    result.summary = fmt::format("{} could still be read at the end of the run, but no node accepted {}",
                                 count(answered, "key"), is_of_one_kind ? "\"" + f + "\" any more" : "a write");
    note_excuse();
    if (is_of_one_kind && !probe->value["must_succeed"].boolean()) {
      result.doubt(Unknown::kUnclearMeaning,
                   fmt::format("under [workload], set may_fail = [] if a healthy system must accept \"{0}\" again, or "
                               "may_fail = [\"{0}\"] if it may go on refusing it",
                               f));
    } else if (!excuse && probe->time >= limit) {
      findings.add([&] { return read_only_witness(*probe, heal, is_of_one_kind); });
    }
  } else if (answered == 0) {
    result.summary = "no final read succeeded";
  } else if (is_cut_short(input.history)) {
    result.summary = "the run was stopped before its final phase";
  } else {
    result.conclude({"keys answered at the end", answered});
    result.summary = fmt::format("{} could still be read at the end of the run", count(answered, "key"));
    note_unread(input, answering, std::ssize(keys) - answered, result);
    check_tour(input, excuse ? excuse->why : "", findings, result);
  }
  result.details.set("unanswered", std::move(named));
  findings.move_into(result);
  return result;
}

}  // namespace checkers
