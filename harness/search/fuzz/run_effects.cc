#include "harness/search/fuzz/run_effects.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <functional>

#include "harness/hosts/file_effects.h"
#include "harness/settings/calm_start.h"

namespace harness {
namespace {

using LineAction = nemesis::FaultEvent::Action;

constexpr std::string_view kNoFault = "no fault", kBetweenEffects = " and ";
constexpr std::string_view kCrashPrefix = "kill after ", kUnsyncedPrefix = "unsynced ", kFailedPrefix = "failed ";

constexpr Millis kClearlyLater{250};  // than a crash point: no sequence of file calls takes so long
constexpr Millis kTornSyncTime{40};   // a disk that tears writes is also slow (simulation/linux/disk.cc)

bool begins_an_outage(LineAction action) { return nemesis::kills(action) || action == LineAction::kPause; }
bool ends_an_outage(LineAction action) { return action == LineAction::kRestart || action == LineAction::kResume; }

void sort_by_time(std::vector<nemesis::FaultEvent>& faults) {
  std::ranges::stable_sort(faults, {}, &nemesis::FaultEvent::at);
}

}  // namespace

EffectKind kind_of_effect(const std::string& name) {
  if (name.starts_with(kCrashPrefix)) return EffectKind::kCrashPoint;
  if (name.starts_with(kUnsyncedPrefix)) return EffectKind::kUnsynced;
  if (name.starts_with(kFailedPrefix)) return EffectKind::kFailedCall;
  const bool of_restart =
      name == kRestartEffect || name == kShutdownEffect || name == kPowerEffect || name == kTornEffect;
  return of_restart ? EffectKind::kOfRestart : EffectKind::kOfLines;
}

std::string name_of_effect(const FileEffect& effect) {
  const std::string file = effect.file.empty() ? "*" : nemesis::pattern_of_file(effect.file);
  if (effect.kind == FileEffect::Kind::kEnded)
    return fmt::format("{}{} {}{}", kCrashPrefix, to_string(effect.call), file,
                       effect.is_starting ? " during recovery" : "");
  return fmt::format("{}{} {}", effect.kind == FileEffect::Kind::kFailed ? kFailedPrefix : kUnsyncedPrefix,
                     noun_of(effect.call), file);
}

std::string effect_of_line(const nemesis::FaultEvent& line) {
  using enum checkers::Effect;
  if (!line.custom.empty()) return line.custom;
  if (nemesis::only_ends_a_fault(line.action)) return "";
  if (nemesis::kills(line.action)) return kRestartEffect;
  if (nemesis::is_at_start(line.action)) return "crash during the first start";
  if (nemesis::changes_members(line.action)) return "change of members";
  if (line.action == LineAction::kResetConnections) return kDisconnectionEffect;
  if (line.action == LineAction::kTearDisk) return kTornEffect;
  if (line.action == LineAction::kFailDisk || line.action == LineAction::kFillDisk) return kDiskErrorEffect;
  switch (nemesis::info(line.action).effect) {
    case kCut:
    case kClientsCut:
    case kRepliesLost:
      return kDisconnectionEffect;
    case kSlow:
      return "delay";
    case kPaused:
      return kStallEffect;
    case kClockOff:
      return "wrong clock";
    case kDiskBad:
      return kSlowDiskEffect;
    case kDiskLost:
      return "lost disk";
    default:
      return std::string(to_string(line.action));
  }
}

std::string to_needs(const EffectNames& names) {
  return names.empty() ? std::string(kNoFault) : fmt::format("{}", fmt::join(names, kBetweenEffects));
}

EffectNames effects_named(const std::string& needs) {
  EffectNames names;
  for (size_t begin = 0, end = 0; needs != kNoFault && begin < needs.size(); begin = end + kBetweenEffects.size()) {
    end = std::min(needs.find(kBetweenEffects, begin), needs.size());
    names.insert(needs.substr(begin, end - begin));
  }
  return names;
}

RunEffects::RunEffects(Experiment experiment, const RunSettings& settings, const Played& played)
    : experiment_(std::move(experiment)), end_(settings.time_limit), nodes_(played.history.test.nodes) {
  const auto in_schedule = [delay = calm_start_of(settings).fault_delay](checkers::Nanos time) {
    return std::max(Millis(0), std::chrono::floor<Millis>(time) - delay);
  };
  for (const checkers::NodeExit& exit : played.history.exits) {
    if (exit.expected || std::ranges::count(nodes_, exit.node) == 0) continue;
    exits_.push_back(
        nemesis::event_of(std::min(in_schedule(exit.time) + Millis(1), end_), LineAction::kKill, {exit.node}));
    add(kRestartEffect);
  }
  for (const checkers::Event& record : played.history.events) {
    if (record.process != checkers::kNemesisProcess || !record.fields["done"].boolean()) continue;
    for (const FileEffect& effect : file_effects_in(record)) {
      if (effect.kind == FileEffect::Kind::kEnded) {
        add_crash(record, in_schedule(record.time), effect);
        continue;
      }
      if (effect.kind != FileEffect::Kind::kFailed) add(kPowerEffect);
      add(name_of_effect(effect));
    }
    const nemesis::Action* action = nemesis::find_action(record.f);
    if (action == nullptr || !(begins_an_outage(action->id) || ends_an_outage(action->id))) continue;
    outages_.push_back(nemesis::event_of(in_schedule(record.time), action->id, {}));
    for (const checkers::Value& node : record.value["nodes"].list()) outages_.back().nodes.push_back(node.string());
  }
  for (const nemesis::FaultEvent& line : experiment_.faults) {
    const std::string name = effect_of_line(line);
    if (name == kRestartEffect && played.history.exits.empty()) continue;
    if (!name.empty() && (name != kTornEffect || has(kPowerEffect))) add(name);
    if (line.action == LineAction::kTerminate) add(kShutdownEffect);
  }
}

void RunEffects::add(const std::string& name) {
  std::erase(names_, name);
  names_.push_back(name);
}

// Most crashes come after an answer, or after a write that the node was done with. These have no crash point.
void RunEffects::add_crash(const checkers::Event& record, Millis at, const FileEffect& end) {
  const std::string& site = record.value["site"].string();
  for (size_t i = experiment_.faults.size(); i-- > 0;) {
    const nemesis::FaultEvent& line = experiment_.faults[i];
    if (!nemesis::kills(line.action) || to_string(line.action) != record.f || line.at > at) continue;
    if (line.point ? !site.starts_with(nemesis::CrashSite{*line.point}.name()) : !site.empty()) continue;
    const bool is_exact = line.point || !end.next.empty();
    if (line.point ? line.point->call == nemesis::CrashPoint::Call::kAnswer
                   : !is_exact && end.call == FileEffect::Call::kWrite)
      return;
    crashes_.push_back({i, at, name_of_effect(end), is_exact});
    return add(crashes_.back().point);
  }
}

std::vector<std::string> RunEffects::of_kind(EffectKind kind) const {
  std::vector<std::string> some = names_;
  std::erase_if(some, [kind](const std::string& name) { return kind_of_effect(name) != kind; });
  return some;
}

bool RunEffects::has(const std::string& name) const { return std::ranges::count(names_, name) > 0; }

bool RunEffects::has_all(const EffectNames& names) const {
  return std::ranges::all_of(names, std::bind_front(&RunEffects::has, this));
}

bool RunEffects::still_has(const std::string& name) const {
  if (kind_of_effect(name) != EffectKind::kCrashPoint) return has(name);
  return std::ranges::any_of(crashes_, [&name](const Crash& each) { return each.point == name && each.is_exact; });
}

void RunEffects::move(const Crash& crash, Moved moved, std::vector<nemesis::FaultEvent>& faults) const {
  nemesis::FaultEvent& line = faults[crash.line];
  line.at = std::min(crash.at + kClearlyLater, end_);
  line.point.reset();
  if (moved == Moved::kAfterAnswer) line.point = {.is_after = true, .call = nemesis::CrashPoint::Call::kAnswer};
  // An earlier restart would find nothing to do, or cancel the crash.
  for (size_t i = crash.line + 1; i < faults.size(); ++i) {
    nemesis::FaultEvent& restart = faults[i];
    if (restart.action != LineAction::kRestart || restart.at <= crash.at ||
        std::ranges::find_first_of(restart.nodes, line.nodes) == restart.nodes.end())
      continue;
    restart.at = std::max(restart.at, std::min(line.at + kClearlyLater, end_));
    return;
  }
}

Experiment RunEffects::without(const EffectNames& names, Moved moved) const {
  Experiment rest = experiment_;
  for (const Crash& crash : crashes_) {
    if (names.contains(crash.point)) move(crash, moved, rest.faults);
  }
  const bool keeps_power = names.contains(kPowerEffect), stops_tearing = keeps_power || names.contains(kTornEffect);
  for (nemesis::FaultEvent& line : rest.faults) {
    using enum nemesis::FaultEvent::Action;
    if (line.action == kTearDisk && stops_tearing)
      std::tie(line.action, line.delay) = std::pair(kSlowDisk, kTornSyncTime);
    if (line.action == kKill && stops_tearing) line.action = kCutPower;  // on such a disk it was one
    if (line.action == kTerminate && names.contains(kShutdownEffect)) line.action = kKill;
    if (line.action == kCutPower && keeps_power) line.action = kKill;
    if (line.action == kCutPowerAtStart && keeps_power) line.action = kKillAtStart;
  }
  bool repairs_disk = names.contains(kDiskErrorEffect);
  for (const std::string& name : names) {
    const EffectKind kind = kind_of_effect(name);
    repairs_disk = repairs_disk || kind == EffectKind::kFailedCall;
    if (kind == EffectKind::kUnsynced ? !keeps_power
                                      : kind == EffectKind::kFailedCall && !names.contains(kDiskErrorEffect))
      rest.spared.insert(name);
  }
  if (repairs_disk) rest.faults.insert(rest.faults.end(), exits_.begin(), exits_.end());
  std::erase_if(rest.faults,
                [&names](const nemesis::FaultEvent& line) { return names.contains(effect_of_line(line)); });
  sort_by_time(rest.faults);
  return rest;
}

Experiment RunEffects::with_disconnections() const {
  Experiment other = without({kRestartEffect, kStallEffect});
  for (const nemesis::FaultEvent& outage : outages_) {
    const bool begins = begins_an_outage(outage.action);
    nemesis::FaultEvent links = nemesis::event_of(outage.at, begins ? LineAction::kPartition : LineAction::kHeal, {});
    for (const std::string& from : begins ? nodes_ : std::vector<std::string>()) {
      links.shape = "some";
      for (const std::string& to : nodes_) {
        if (from != to && std::ranges::count(outage.nodes, from) + std::ranges::count(outage.nodes, to) > 0)
          links.cuts.push_back({from, to});
      }
    }
    links.at = std::min(links.at, end_);
    other.faults.push_back(links);
    other.faults.push_back(
        nemesis::event_of(links.at, begins ? LineAction::kCutClients : LineAction::kAdmitClients, outage.nodes));
  }
  sort_by_time(other.faults);
  return other;
}

}  // namespace harness
