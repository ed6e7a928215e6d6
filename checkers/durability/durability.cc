#include "checkers/durability/durability.h"

#include <fmt/format.h>

#include <algorithm>
#include <cassert>
#include <cmath>

#include "checkers/common/clocks.h"
#include "checkers/common/effects.h"
#include "checkers/common/starved.h"
#include "checkers/durability/tally.h"
#include "checkers/semantics/kind_rules.h"

namespace checkers {
namespace {

// Null if another checker looks for the losses of this run.
const DurabilityRule* durability_rule(const TestInfo& test, const Promises& promises) {
  const KindRules& rules = rules_of(test);
  return !rules.durability || (rules.siblings && promises.contexts) ? nullptr : &*rules.durability;
}

std::string durability_summary(const DurabilityTally& tally) {
  if (!tally.unfit.empty()) return tally.unfit;
  if (tally.final_reads == 0) return "no final read succeeded";
  if (tally.acknowledged == 0) return "no write was acknowledged";
  if (tally.judged + tally.findings.count() == 0)
    return "nothing was checked: no write had to survive (each was unacknowledged, possibly overwritten, or exempt "
           "after a "
           "fault)";
  if (!tally.conclusion.empty()) return tally.conclusion;
  std::string summary = lost_of(tally.lost, tally.judged, "write");
  if (!tally.losers.empty() && (*tally.losers.begin())->is(Op::kTxn))
    summary += " (from " + count(static_cast<int64_t>(tally.losers.size()), "committed transaction") + ")";
  if (tally.lost > 0 && tally.lost_in_places == tally.lost) {
    summary =
        fmt::format("{} of {} missing on some nodes but present on others", tally.lost, count(tally.judged, "write"));
  } else if (tally.lost_in_places > 0) {
    summary += fmt::format(" ({} of them only on some nodes)", tally.lost_in_places);
  }
  if (tally.lost_as_expected > 0) {
    summary = (tally.lost > 0 ? summary + "; another " : "") + lost_of(tally.lost_as_expected, tally.judged, "write") +
              ", which the store's declared guarantees allow";
  }
  if (const int64_t others = tally.findings.count() - tally.lost; others > 0)
    add_clause(summary, fmt::format("final reads showed {} that should not be there", count(others, "value")),
               tally.lost == 0);
  return summary;
}

// For transactions, which the checker `convergence` does not know. Strict serializability demands as much by itself,
// but it is checked only until the first crash that may undo writes.
void judge_agreement(const std::string& key, const KeyEnd& end, DurabilityTally& tally) {
  const CheckerInput& input = tally.input;
  if (!input.history.test.guarantees || !input.promises.guarantees.converges ||
      (input.promises.strict && !input.promises.guarantees.may_lose) || end.writes.empty())
    return;
  const KeyEnd::Access& first = end.reads.front();
  const auto shown = [](const KeyEnd::Access& read) { return read.value->is_null() ? Value(List{}) : *read.value; };
  const auto other = std::find_if(end.reads.begin(), end.reads.end(),
                                  [&](const auto& read) { return !(shown(read) == shown(first)); });
  // A read may spread a write that only some replicas had got.
  const auto may_come_between = [&](const KeyEnd::Access& write) {
    const auto shows = [&](const Value& read) {
      return read == *write.value || std::ranges::count(read.list(), *write.value) > 0;
    };
    return write.operation->outcome == Outcome::kInfo && shows(*first.value) != shows(*other->value);
  };
  if (other == end.reads.end() || std::ranges::any_of(end.writes, may_come_between) ||
      input.lost_disks.excuse_difference(*end.writes.front().operation, other->operation->end()) ||
      !tally.is_certain(1, end.reads.size()))
    return;
  tally.findings.add([&] {
    return prove(Anomaly::kFinalReadsDiffer, {first.operation, other->operation},
                 "Both began after the settle time, yet they returned different values.", {.key = key});
  });
}

int64_t excused_writes(const CheckerInput& input) {
  if (!input.lost_disks.any()) return 0;
  const std::vector<Operation>& all = input.operations.all();
  return std::count_if(all.begin(), all.end(), [&](const Operation& each) {
    const std::vector<KeyStep> steps = steps_of(each);
    const bool writes = each.is(Op::kTxn)
                            ? std::any_of(steps.begin(), steps.end(), [](const KeyStep& step) { return step.writes; })
                            : !each.is(Op::kRead);
    return writes && each.ok() && input.lost_disks.excuse(each, all.back().end());
  });
}

}  // namespace

bool DurabilityTally::is_certain(size_t wrong, size_t reads) {
  const bool certain = wrong == reads || !input.starved();
  in_doubt = in_doubt || !certain;
  return certain;
}

void DurabilityTally::add_loss(const std::string& key, const Operation& write, const std::string& what_it_did,
                               const std::vector<const Operation*>& missed, size_t reads, const Operation* older) {
  assert(!missed.empty() && missed.size() <= reads && !write.failed());
  // Where nothing repairs replicas, one that missed the write may stay behind until the end.
  const bool stays_behind =
      !input.promises.finals_complete || (missed.size() < reads && !input.promises.guarantees.converges);
  if (stays_behind && lag.is_replicated()) {
    ++lost_as_expected;
    return exemptions.add(Anomaly::kLostWrite, write, *missed.front(),
                          lag.behind(write, *missed.front()).value_or(Cause{Cause::kAssumedLag}));
  }
  if (!is_certain(missed.size(), reads)) return;
  ++lost;
  lost_in_places += missed.size() < reads;
  losers.insert(&write);
  findings.add([&] {
    Text text("{A} {}.\n{A} returned before {B} began, yet {B} {}.", what_it_did,
              older != nullptr ? "shows the older value of {C}: " + precedes("{C}", *older, "{A}", write)
                               : "does not show that write");
    const bool everywhere = missed.size() == reads;
    text += everywhere ? "\nNo final read shows it." : "\nThe final reads through other nodes are correct.";
    if (older != nullptr && input.promises.guarantees.logical_clocks) {
      text +=
          "\nLogical clocks do not explain this: {C} had its time to settle before {A} began.\n(If some nodes hold no "
          "copy of a key, declare `replicas` in the target file; that also hides real bugs of this kind.)";
    } else if (older != nullptr && input.promises.by_clock && input.promises.store.has_settle_time()) {
      text +=
          Text("\n{A} began {} after {C}, and without faults the clocks may be off by only {} (clock_error_seconds).",
               duration(write.start() - older->end()), duration(clock_error(input.history.test)));
    }
    Particulars particulars{.key = key};
    for (const Operation* stale : missed) {
      if (!everywhere) particulars.replicas.push_back(stale->node());
    }
    const Anomaly loss = write.is(Op::kTxn) ? Anomaly::kLostTransaction : Anomaly::kLostWrite;
    return prove(everywhere ? loss : Anomaly::kStaleReplica, {&write, missed.front(), older}, text, particulars);
  });
}

void DurabilityTally::add_phantom(const std::string& key, const Operation* write, const Value& value,
                                  const Operation& read) {
  findings.add([&] {
    if (write == nullptr)
      return prove(Anomaly::kValueFromNowhere, {&read},
                   Text("No client had started to write {} to this key, yet {A} shows it.", value), {.key = key});
    return prove(Anomaly::kFailedWriteKept, {write, &read},
                 Text("{A} failed and must have no effect, yet {B} shows {A}'s value {}.", value), {.key = key});
  });
}

void judge_each_end(DurabilityTally& tally, KeyRule judge_end, bool must_agree) {
  for (const auto& [key, end] : key_ends(tally.input)) {
    tally.final_reads += std::ssize(end.reads);
    tally.acknowledged +=
        std::ranges::count_if(end.writes, [](const KeyEnd::Access& write) { return write.operation->ok(); });
    if (end.reads.empty()) continue;  // keys without a final read are reported by the checker `recovery`
    const int64_t known = tally.findings.count();
    judge_end(key, end, tally);
    if (must_agree && tally.findings.count() == known) judge_agreement(key, end, tally);
  }
}

std::vector<Promise> durability_promises(const TestInfo& test, const Promises& promises) {
  using enum Promise::Status;
  const DurabilityRule* rule = durability_rule(test, promises);
  if (rule == nullptr) return {};
  if (!promises.finals_complete) {
    return {{"durability", kExpected,
             "final reads may miss acknowledged writes, because lagging replicas are not repaired; such writes are "
             "counted"}};
  }
  std::vector<Promise> rows = {{"durability", kPromised, std::string(rule->promise)}};
  if (promises.kill_loses_disk && expects(test, Effect::kDown)) {
    rows.push_back({"durability", kNotJudged,
                    "writes that may be lost when a node is killed, because nodes keep nothing on disk"});
  } else if (expects(test, Effect::kDiskLost)) {
    rows.push_back({"durability", kNotJudged,
                    promises.guarantees.survives_power_loss ? "writes that may be lost when disks are lost"
                    : promises.guarantees.may_lose ? "the last writes before a crash, as far as may_lose_seconds allows"
                                                   : "writes that may be lost in a power cut or when disks are lost"});
  }
  if (!promises.guarantees.converges) {
    rows.push_back(
        {"durability", kExpected,
         "some nodes may miss a write that others show: Maelstrom's transaction workloads do not require convergence"});
  }
  const bool clocks_decide = rules_of(test).overwrites && promises.by_clock;
  if (clocks_decide && (promises.store.states_guarantees || expects(test, Effect::kClockOff))) {
    rows.push_back(
        {"durability", kExpected,
         "with clock skew, an earlier write may win over a later one; such losses are counted but are not violations"});
  }
  if (clocks_decide && promises.guarantees.logical_clocks) {
    rows.push_back({"durability", kExpected,
                    "an earlier write may win over a later one that had not seen it; such losses are counted but are "
                    "not violations"});
  }
  return rows;
}

bool has_durability_to_judge(const CheckerInput& input) {
  return durability_rule(input.history.test, input.promises) != nullptr && has_final_reads_or_row(input, "durability");
}

Result check_durability(const CheckerInput& input) {
  const std::vector<Promise> rows = durability_promises(input.history.test, input.promises);
  Result result =
      result_of("durability", rows.empty() ? "final reads show every acknowledged write" : rows.front().text);
  if (rows.empty()) {
    return result.refuse(
        {Unknown::kOtherData,
         "this checker applies only to the harness's own runs with single-value registers, transactions or "
         "a bank"});
  }
  DurabilityTally tally(input);
  durability_rule(input.history.test, input.promises)->check(tally);

  result.evidence = {{"acknowledged writes", tally.acknowledged},
                     {"writes that must be there at the end", tally.judged},
                     {"final reads", tally.final_reads}};
  result.details.set("lost writes", tally.lost + tally.lost_as_expected);
  result.frequencies[Family::kLoss] = {tally.lost + tally.lost_as_expected, tally.judged};
  result.summary = durability_summary(tally);
  result.conclude({"writes that had to be there at the end", tally.judged},
                  rows.front().status == Promise::Status::kPromised);
  result.leave_out(Gap::kWipedWrites, excused_writes(input));
  if (tally.in_doubt || !tally.unfit.empty())
    result.doubt(tally.in_doubt ? Unknown::kBusyMachine : Unknown::kOtherData);
  if (tally.in_doubt) result.summary += "; some nodes are behind, but " + starvation_of(input.history);
  if (!tally.rule_to_suggest.empty() && input.promises.guarantees.order == Guarantees::Order::kEventual) {
    result.summary += fmt::format(
        "; if the store resolves conflicts by {}, declare that with --conflicts {}, which also hides real bugs that "
        "let an older write win",
        input.promises.by_clock ? "Lamport clocks or version counters" : "timestamp", tally.rule_to_suggest);
  }
  tally.exemptions.move_into(result);
  tally.findings.move_into(result);
  return result;
}

}  // namespace checkers
