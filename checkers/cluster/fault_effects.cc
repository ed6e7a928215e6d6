#include "checkers/cluster/fault_effects.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <optional>
#include <set>

#include "checkers/common/effects.h"
#include "checkers/common/looks.h"
#include "checkers/common/members.h"
#include "checkers/common/missed_faults.h"
#include "checkers/durability/tour.h"
#include "checkers/explain.h"
#include "checkers/input.h"

namespace checkers {
namespace {

struct FaultMeasure {
  std::string_view field;
  std::string_view words;
  // The names of the nemesis events that start this kind of fault, such as "start-partition". Set only for faults whose
  // effect is measured when they end.
  std::array<std::string_view, 5> begun_by = {};

  bool comes_at_the_end() const { return !begun_by.front().empty(); }
  bool is_of(const Event& begin) const {
    return std::find(begun_by.begin(), begun_by.end(), begin.f) != begun_by.end();
  }
};

// The kinds of measurement, by priority. If a nemesis event has several measurements, the one that comes first here
// decides whether the fault had an effect.
constexpr FaultMeasure kFaultMeasures[] = {
    {kDroppedPackets, "packets dropped", {"start-partition"}},
    {kLostReplies, "replies lost", {"start-drop-acks"}},
    {kBlockedPackets, "packets to clients dropped", {"cut-clients"}},
    {kDisturbedMessages, "messages lost, doubled or overtaken", {"bad-network"}},
    {kDelayedMessages, "messages delayed", {"slow-links"}},
    {kInterceptedMessages,
     "messages intercepted",
     {"lose-messages", "hold-messages", "split-messages", "break-connections"}},
    {kThrottledPackets, "packets throttled", {"narrow-links"}},
    {kDisturbedWrites, "writes to disk disturbed", {"slow-disk", "hang-disk", "fail-disk", "fill-disk", "tear-disk"}},
    {kThreadStalls, "stalls of threads", {"stall-threads"}},
    {kFailedTries, "tries to use Redis failed", {"stall-storage", "lru-storage", "lazy-storage", "tight-storage"}},
    {kEvictions, "tables evicted", {"evict-storage"}},
    {kChangedMembers, "members changed"},
    {kCustomCommands, "custom fault commands executed"},
    {kResetConnections, "connections reset"},
    {kDamagedFiles, "files damaged"},
    {kLostBytes, "bytes of disk lost"},
    {kExposedFiles, "files that were in {data} during a power cut"},
    {kKilledProcesses, "processes killed"},
    {kUnsyncedChanges, "unsynced changes undone"},
    {kKeptMappedFiles, "mapped files kept whole"},
    {kStoppedProcesses, "processes stopped"},
    {kChangedClocks, "clocks changed"},
};

struct FaultEffects {
  struct Idle {
    int64_t event = 0;  // the index of the history event that holds the measurement
    std::string text;   // a description, such as "pause of n2 at 1.204 s: no processes stopped"
  };
  int64_t measured = 0;                           // faults with a measurement
  int64_t unmeasured = 0;                         // faults without a measurement
  std::vector<Idle> idle;                         // the measured faults that had no effect
  std::map<const FaultMeasure*, int64_t> totals;  // the sum of each measurement that occurs

  std::vector<std::string> not_begun;      // each as "kill: why"
  std::map<std::string, int64_t> in_vain;  // by name, how many faults had no effect or never began
  std::set<std::string> struck;            // the names of the other faults

  int64_t behind_sidecars = 0;   // faults during which a sidecar kept a node's address open
  int64_t empty_power_cuts = 0;  // those that found no file in {data}

  int64_t effective() const { return measured + unmeasured - std::ssize(idle); }
};

bool begins_a_fault(const Event& event) {
  constexpr Effect kOthers[] = {Effect::kNone,        Effect::kWhole,        Effect::kUp,   Effect::kResumed,
                                Effect::kStorageBack, Effect::kRepliesHeard, Effect::kFast, Effect::kClockTrue,
                                Effect::kDiskGood,    Effect::kClientsBack};
  return std::find(std::begin(kOthers), std::end(kOthers), effect_of(event)) == std::end(kOthers) ||
         std::any_of(std::begin(kFaultMeasures), std::end(kFaultMeasures),
                     [&event](const FaultMeasure& measure) { return measure.is_of(event); });
}

const FaultMeasure* deciding_measure(const Event& event) {
  if (!event.fields["done"].boolean()) return nullptr;
  for (const FaultMeasure& measure : kFaultMeasures) {
    if (!event.value[measure.field].is_null()) return &measure;
  }
  return nullptr;
}

std::string fault_name(const Event& begin) {
  constexpr std::string_view kStart = "start-";
  return begin.f.substr(begin.f.starts_with(kStart) ? kStart.size() : 0);
}

std::string idle_fault_text(const Event& begin, const FaultMeasure& measure) {
  std::vector<std::string> nodes;
  for (const Value& node : begin.value["nodes"].list()) nodes.push_back(node.string());
  return fmt::format("{}{} at {}: {}", fault_name(begin), nodes.empty() ? "" : " of " + join(nodes, " "),
                     seconds(begin.time), has_missed(begin) ? "it missed" : fmt::format("no {}", measure.words));
}

// `open` lists the active faults. Removes those that the event `end` ends, and returns the first of them, or null.
const Event* take_ended(std::vector<const Event*>& open, const Event& end, const FaultMeasure& measure) {
  const List& healed = end.value["nodes"].list();  // the nodes that the record heals; an empty list means all nodes
  const auto ended = [&](const Event* begin) {
    const List& struck = begin->value["nodes"].list();
    return measure.is_of(*begin) && (healed.empty() || std::find_first_of(struck.begin(), struck.end(), healed.begin(),
                                                                          healed.end()) != struck.end());
  };
  const auto first = std::find_if(open.begin(), open.end(), ended);
  const Event* begin = first == open.end() ? nullptr : *first;
  std::erase_if(open, ended);
  return begin;
}

FaultEffects effects_in(const std::vector<const Event*>& records) {
  FaultEffects effects;
  std::vector<const Event*> open;  // faults without a measurement so far
  for (const Event* event : records) {
    if (event->f == kSkippedRecord) {
      const std::string& action = event->value["action"].string();
      effects.not_begun.push_back(fmt::format("{}: {}", action, excerpt(event->value["why"].string())));
      ++effects.in_vain[action.substr(0, action.find(' '))];
    }
    if (!event->fields["error"].is_null()) continue;
    const FaultMeasure* deciding = deciding_measure(*event);
    if (deciding == nullptr) {
      if (event->fields["done"].boolean() && begins_a_fault(*event)) open.push_back(event);
      continue;
    }
    for (const FaultMeasure& measure : kFaultMeasures) {
      const Value& number = event->value[measure.field];
      if (!number.is_null()) effects.totals[&measure] += number.integer();
    }
    const Event* begin = deciding->comes_at_the_end() ? take_ended(open, *event, *deciding) : event;
    if (begin == nullptr) continue;  // the record ended no fault; for example, it healed a network that was not cut
    ++effects.measured;
    const bool is_idle = event->value[deciding->field].integer() <= 0;
    effects.behind_sidecars += event->value[kListeningSidecars].integer() > 0 ? 1 : 0;
    effects.empty_power_cuts += is_idle && deciding->field == kExposedFiles ? 1 : 0;
    if (is_idle || has_missed(*begin)) {
      effects.idle.push_back({event->index, idle_fault_text(*begin, *deciding)});
      ++effects.in_vain[fault_name(*begin)];
    } else {
      effects.struck.insert(fault_name(*begin));
    }
  }
  for (const Event* begin : open) effects.struck.insert(fault_name(*begin));
  effects.unmeasured = static_cast<int64_t>(open.size());
  return effects;
}

std::string summary_of_effects(const FaultEffects& effects) {
  const auto idle = static_cast<int64_t>(effects.idle.size());
  const std::string faults = count(effects.measured, effects.unmeasured > 0 ? "measured fault" : "fault");
  std::string text =
      effects.effective() == 0 ? "NO FAULT HAD ANY EFFECT, so this run does not show how the store tolerates faults"
      : effects.measured == 0  ? "the history does not record the effect of any fault"
      : idle > 0
          ? fmt::format("{} of {} had no effect", idle, faults)
          : fmt::format("{0} of {1} took effect, as measured on the nodes or the network", effects.measured, faults);
  constexpr size_t kNamed = 3;
  std::vector<std::string> named;
  for (const FaultEffects::Idle& fault : effects.idle) {
    if (named.size() < kNamed) named.push_back(fault.text);
  }
  if (effects.idle.size() > kNamed) named.push_back(fmt::format("{} more", effects.idle.size() - kNamed));
  if (!named.empty()) text += fmt::format(" ({})", join(named, "; "));
  if (effects.unmeasured > 0) text += fmt::format("; {} not measured", count(effects.unmeasured, "other fault"));
  if (!effects.not_begun.empty())
    text += fmt::format("; {} could not be carried out ({})", count(std::ssize(effects.not_begun), "fault"),
                        effects.not_begun.front());
  return text;
}

// A power cut undoes nothing that the store keeps outside {data}.
int64_t idle_power_cuts(const CheckerInput& input, const FaultEffects& effects) {
  const auto total = [&effects](std::string_view field) -> std::optional<int64_t> {
    for (const auto& [measure, sum] : effects.totals) {
      if (measure->field == field) return sum;
    }
    return std::nullopt;
  };
  if (!input.promises.store.has_target_file()) return 0;
  const bool disks_were_idle = total(kUnsyncedChanges) == 0 && total(kDisturbedWrites).value_or(0) == 0;
  return disks_were_idle ? std::ssize(input.history.test.nodes) : effects.empty_power_cuts;
}

// True if there were power cuts after an acknowledged write, and none of them found a file in {data}.
bool cut_only_empty_disks(const CheckerInput& input) {
  const Event* last = nullptr;
  for (const Event* record : input.operations.faults()) {
    if (record->value[kExposedFiles].integer() > 0) return false;
    if (record->value[kExposedFiles].is_int()) last = record;
  }
  return last != nullptr && std::ranges::any_of(input.operations.all(), [last](const Operation& each) {
           return each.ok() && !each.is(Op::kRead, Op::kEcho, Op::kGenerate) && each.returned < last->index;
         });
}

// Power cuts that cannot reach what the workload wrote are no test of its durability, whatever other faults did.
void judge_reach_of_cuts(const CheckerInput& input, Result& result) {
  const std::vector<const Event*>& records = input.operations.faults();
  const auto found = std::ranges::find(records, kOutsideFilesRecord, &Event::f);
  const Value outside = found != records.end() ? (*found)->value : Value();
  const int64_t files = outside["files"].integer();
  const std::string example = excerpt(outside["example"].string());
  result.leave_out(Gap::kOutsideFiles, files, example + (files > 1 ? " and others" : ""));
  const bool keeps_files = input.promises.store.has_target_file() && !input.promises.kill_loses_disk;
  std::string why;
  if (outside["keys_only_outside"].boolean()) {
    why = "the workload's keys are in " + example + ", and in no file in {data}";
  } else if (keeps_files && cut_only_empty_disks(input)) {
    why = "none of them found a file in {data}";
  } else if (keeps_files && !input.promises.guarantees.may_lose_at_kill && outside["data_unchanged"].boolean()) {
    why = "the last acknowledged write changed no file in {data}";
  } else {
    return;
  }
  result.summary = fmt::format("the power cuts could not reach the data: {}; {}", why, result.summary);
  result.doubt(Unknown::kSetUp,
               "make the store keep its files in {data}; for an image, set data under [node] in the target file to the "
               "folder that the store writes to");
}

}  // namespace

bool has_measured_faults(const CheckerInput& input) {
  const std::vector<const Event*> records = faults_before_tour(input);
  return input.history.test.needs_faults || std::any_of(records.begin(), records.end(), [](const Event* record) {
           return deciding_measure(*record) != nullptr || has_missed(*record);
         });
}

Result check_fault_effects(const CheckerInput& input) {
  const FaultEffects effects = effects_in(faults_before_tour(input));
  Result result = result_of("faults", std::string(kFaultsPromise));
  result.conclude({"faults that had an effect", effects.effective()}, false);
  if (!input.history.test.needs_faults) result.verdict = Verdict::kReported;
  for (const auto& [name, times] : effects.in_vain) {
    if (!effects.struck.contains(name)) result.leave_out(Gap::kFaultWithoutEffect, times, name);
  }
  result.leave_out(Gap::kFailedFaults, std::ssize(effects.not_begun));
  result.leave_out("whether faults silenced the nodes whose address a sidecar serves", effects.behind_sidecars);
  result.summary = summary_of_effects(effects);
  if (const std::optional<MissedFault> missed = first_missed_fault(input.operations.faults())) {
    result.summary = fmt::format("{}; {}", missed->why, result.summary);
    result.doubt(Unknown::kSetUp, missed->advice);
  }
  judge_reach_of_cuts(input, result);
  for (const Event* record : input.operations.faults()) {
    if (record->f == kSkippedRecord && record->value["required"].boolean())
      result.doubt(Unknown::kSetUp,
                   "the store did not reach a crash point of the schedule: correct that line, or try nearby ones with "
                   "harness fuzz recheck");
    if (!is_failed_change(input.history.test, *record)) continue;
    result.summary +=
        fmt::format("; a {} failed, so the membership changes that were waiting for it were cancelled", record->f);
    result.doubt(Unknown::kSetUp, kAdviceForFailedChange);
  }
  if (result.verdict == Verdict::kUnknown)
    result.doubt("choose a --nemesis that can affect this store, or raise --time-limit or --rate");
  List idle;
  for (const FaultEffects::Idle& fault : effects.idle) {
    if (idle.size() < kListed) idle.emplace_back(Map{{"event", fault.event}, {"text", fault.text}});
  }
  result.details.set("measured", effects.measured);
  result.details.set("unmeasured", effects.unmeasured);
  result.details.set("without_effect", static_cast<int64_t>(effects.idle.size()));
  result.details.set("none_had_any", effects.effective() == 0);
  result.details.set("took_effect", List(effects.struck.begin(), effects.struck.end()));
  result.details.set("idle", std::move(idle));
  for (const auto& [measure, total] : effects.totals) {
    result.evidence.push_back({std::string(measure->words), total});
    result.details.set(std::string(measure->field), total);
    if (measure->field == kKeptMappedFiles && total > 0) {
      result.leave_out(Gap::kMappedFiles, total);
      result.doubt(Unknown::kSetUp, "power cuts spared a large mapped file: map at most 64 MB, or run without --sim");
    }
    if (measure->field == kUnsyncedChanges) result.leave_out(Gap::kIdlePowerCuts, idle_power_cuts(input, effects));
  }
  return result;
}

}  // namespace checkers
