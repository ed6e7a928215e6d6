#include "checkers/fault_effects.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "checkers/effects.h"
#include "checkers/explain.h"
#include "checkers/trial.h"

namespace checkers {
namespace {

struct FaultMeasure {
  std::string_view field;
  std::string_view words;
  // Of a measurement that stands in the record that ends a fault: how that fault begins, and what people call it.
  Effect begun_by = Effect::kNone;
  std::string_view fault = {};
};

// The first of these that a record has decides whether its fault had an effect.
constexpr FaultMeasure kFaultMeasures[] = {
    {kDroppedPackets, "packets dropped", Effect::kCut, "partition"},
    {kLostReplies, "replies lost", Effect::kRepliesLost, "drop-acks"},
    {kLostBytes, "bytes of disk lost"},
    {kKilledProcesses, "processes killed"},
    {kStoppedProcesses, "processes stopped"},
    {kChangedClocks, "clocks changed"},
};

bool begins_a_fault(Effect effect) {
  constexpr Effect kOthers[] = {Effect::kNone,    Effect::kWhole,       Effect::kUp,
                                Effect::kResumed, Effect::kStorageBack, Effect::kRepliesHeard,
                                Effect::kFast,    Effect::kClockTrue,   Effect::kDiskGood};
  return std::find(std::begin(kOthers), std::end(kOthers), effect) == std::end(kOthers);
}

const FaultMeasure* deciding_measure(const Event& event) {
  for (const FaultMeasure& measure : kFaultMeasures) {
    if (!event.value[measure.field].is_null()) return &measure;
  }
  return nullptr;
}

std::string idle_fault_text(const Event& begin, const FaultMeasure& measure) {
  std::vector<std::string> nodes;
  for (const Value& node : begin.value["nodes"].list()) nodes.push_back(node.string());
  return fmt::format("{}{} at {}: no {}", measure.fault.empty() ? begin.f : measure.fault,
                     nodes.empty() ? "" : " of " + join(nodes, " "), seconds(begin.time), measure.words);
}

FaultEffects effects_in(const std::vector<const Event*>& records) {
  FaultEffects effects;
  std::map<Effect, const Event*> open;  // faults whose measurement is still to come
  std::map<const FaultMeasure*, int64_t> totals;
  for (const Event* event : records) {
    if (!event->fields["done"].boolean()) continue;
    const FaultMeasure* deciding = deciding_measure(*event);
    if (deciding == nullptr) {
      const Effect effect = effect_of(*event);
      if (effect == Effect::kCut || effect == Effect::kRepliesLost) {
        open.emplace(effect, event);
      } else if (begins_a_fault(effect)) {
        ++effects.unmeasured;
      }
      continue;
    }
    const Event* begin = event;
    if (deciding->begun_by != Effect::kNone) {
      const auto begun = open.extract(deciding->begun_by);
      if (begun.empty()) continue;  // a heal of a whole network
      begin = begun.mapped();
    }
    ++effects.measured;
    for (const FaultMeasure& measure : kFaultMeasures) {
      if (const Value& number = event->value[measure.field]; !number.is_null()) totals[&measure] += number.integer();
    }
    if (event->value[deciding->field].integer() <= 0) {
      effects.idle.push_back({event->index, idle_fault_text(*begin, *deciding)});
    }
  }
  effects.unmeasured += static_cast<int64_t>(open.size());
  for (const auto& [measure, total] : totals) effects.totals.push_back({measure->field, measure->words, total});
  return effects;
}

std::string summary_of_effects(const FaultEffects& effects) {
  if (effects.measured == 0) return "the history has no measurement of a fault";
  const auto idle = static_cast<int64_t>(effects.idle.size());
  const std::string faults = count(effects.measured, effects.unmeasured > 0 ? "measured fault" : "fault");
  std::string text = effects.none_had_any()
                         ? "NO FAULT HAD ANY EFFECT, so this run does not show how the store bears faults"
                     : idle > 0 ? fmt::format("{} of {} had no effect", idle, faults)
                                : fmt::format("{0} of {1} had an effect", effects.measured, faults);
  constexpr size_t kNamed = 3;
  std::vector<std::string> named;
  for (const FaultEffects::Idle& fault : effects.idle) {
    if (named.size() < kNamed) named.push_back(fault.text);
  }
  if (effects.idle.size() > kNamed) named.push_back(fmt::format("{} more", effects.idle.size() - kNamed));
  if (!named.empty()) text += fmt::format(" ({})", join(named, "; "));
  if (effects.unmeasured > 0) text += fmt::format("; {} not measured", count(effects.unmeasured, "other fault"));
  return text;
}

}  // namespace

FaultEffects fault_effects(const History& history) {
  std::vector<const Event*> records;
  for (const Event& event : history.events) {
    if (event.process == kNemesisProcess) records.push_back(&event);
  }
  return effects_in(records);
}

bool has_measured_faults(const Trial& trial) { return effects_in(trial.operations.faults()).measured > 0; }

Result check_fault_effects(const Trial& trial) {
  const FaultEffects effects = effects_in(trial.operations.faults());
  Result result = result_of("faults", "what the faults did, as the hosts measured it; reported");
  result.verdict = Verdict::kReported;
  result.summary = summary_of_effects(effects);
  List idle;
  for (const FaultEffects::Idle& fault : effects.idle) {
    if (idle.size() < kListed) idle.emplace_back(Map{{"event", fault.event}, {"text", fault.text}});
  }
  result.details.set("measured", effects.measured);
  result.details.set("unmeasured", effects.unmeasured);
  result.details.set("without_effect", static_cast<int64_t>(effects.idle.size()));
  result.details.set("none_had_any", effects.none_had_any());
  result.details.set("idle", std::move(idle));
  for (const FaultEffects::Total& total : effects.totals) {
    result.evidence.push_back({std::string(total.words), total.count});
    result.details.set(std::string(total.field), total.count);
  }
  return result;
}

}  // namespace checkers
