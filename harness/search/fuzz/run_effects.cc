#include "harness/search/fuzz/run_effects.h"

#include <fmt/format.h>

#include <algorithm>
#include <functional>

#include "harness/hosts/file_effects.h"
#include "harness/session/possible_faults.h"
#include "harness/settings/calm_start.h"

namespace harness {
namespace {

using LineAction = nemesis::FaultEvent::Action;

constexpr Millis kClearlyLater{250};  // than a crash point: no sequence of file calls takes so long
constexpr Millis kTornSyncTime{40};   // a disk that tears writes is also slow (simulation/linux/disk.cc)

void sort_by_time(std::vector<nemesis::FaultEvent>& faults) {
  std::ranges::stable_sort(faults, {}, &nemesis::FaultEvent::at);
}

// The same in every run: # stands for the number that ends a word, or else for a whole word with digits.
std::string lasting_name_of(std::string_view file) {
  constexpr std::string_view kDigits = "0123456789";
  std::string name = file.empty() ? "a file without a name" : "";
  while (!file.empty()) {
    const std::string_view word = file.substr(0, std::max<size_t>(1, file.find_first_of("/.-_: ")));
    const size_t number = word.find_first_of(kDigits);
    if (number == word.npos || word.find_first_not_of(kDigits, number) == word.npos) name += word.substr(0, number);
    if (number != word.npos) name += '#';
    file.remove_prefix(word.size());
  }
  return name;
}

}  // namespace

Need need_of(const FileEffect& effect) {
  const std::string file = lasting_name_of(effect.file);
  if (effect.kind == FileEffect::Kind::kEnded)
    return {Need::Kind::kCrashPoint,
            fmt::format("{} {}{}", to_string(effect.call), file, effect.is_starting ? " during recovery" : "")};
  return {effect.kind == FileEffect::Kind::kFailed ? Need::Kind::kFailedCall : Need::Kind::kUnsynced,
          fmt::format("{} {}", noun_of(effect.call), file)};
}

std::optional<Need> need_of(const nemesis::FaultEvent& line) {
  using enum checkers::Effect;
  using Kind = Need::Kind;
  if (line.action == LineAction::kBeginCustom) return Need{Kind::kCustom, line.custom};
  if (line.action == LineAction::kEndCustom || nemesis::only_ends_a_fault(line.action)) return std::nullopt;
  if (nemesis::kills(line.action)) return Need{Kind::kRestart};
  if (nemesis::is_at_start(line.action)) return Need{Kind::kOther, "crash during the first start"};
  if (nemesis::changes_members(line.action)) return Need{Kind::kOther, "change of members"};
  constexpr LineAction kDisconnect[] = {LineAction::kResetConnections, LineAction::kBreakConnections,
                                        LineAction::kLoseMessages, LineAction::kHangDisk};
  if (std::ranges::contains(kDisconnect, line.action)) return Need{Kind::kAway};
  if (line.action == LineAction::kSplitMessages) return Need{Kind::kOther, "data in pieces"};
  if (line.action == LineAction::kStallThreads) return Need{Kind::kOther, "stalled threads"};
  if (line.action == LineAction::kTearDisk) return Need{Kind::kTorn};
  if (line.action == LineAction::kFailDisk || line.action == LineAction::kFillDisk) return Need{Kind::kDiskError};
  switch (nemesis::info(line.action).effect) {
    case kCut:
    case kClientsCut:
    case kRepliesLost:
    case kPaused:
      return Need{Kind::kAway};
    case kSlow:
    case kDiskBad:
      return Need{Kind::kDelay};
    case kClockOff:
      return Need{Kind::kOther, "wrong clock"};
    case kDiskLost:
      return Need{Kind::kOther, "lost disk"};
    default:
      return Need{Kind::kOther, std::string(to_string(line.action))};
  }
}

bool may_have_caused(const nemesis::FaultEvent& line, const checkers::Event& record, Millis at) {
  const std::string& site = record.value["site"].string();
  return to_string(line.action) == record.f && line.at <= at &&
         (line.point ? site.starts_with(nemesis::CrashSite{*line.point}.name()) : site.empty());
}

Millis time_in_schedule(checkers::Nanos time, const RunSettings& settings) {
  return std::max(Millis(0), std::chrono::floor<Millis>(time) - calm_start_of(settings).fault_delay);
}

Experiment Experiment::of(const RunSettings& settings) {
  return {schedule_of(settings).value_or(nemesis::Schedule()).faults, settings.time_limit, !tour_of(settings).empty()};
}

RunSettings Experiment::applied_to(RunSettings settings) const {
  (settings.schedule ? settings.schedule->faults : settings.given_faults.emplace()) = faults;
  settings.time_limit = length;
  std::erase_if(settings.episodes, [this](const nemesis::Outline& each) { return each.from >= length; });
  if (!has_tour) tour_of(settings).clear();
  return settings;
}

// The lines that end these faults do no harm, except for the commands of a target file.
Experiment Experiment::without_lines(const std::vector<nemesis::FaultEvent>& lines) const {
  Experiment rest = *this;
  for (const nemesis::FaultEvent& line : lines) {
    auto place = std::ranges::find(rest.faults, line);
    if (place == rest.faults.end()) continue;
    place = rest.faults.erase(place);
    const auto end = std::find_if(place, rest.faults.end(), [&line](const nemesis::FaultEvent& each) {
      return each.action == LineAction::kEndCustom && each.custom == line.custom && each.nodes == line.nodes;
    });
    if (end != rest.faults.end()) rest.faults.erase(end);
  }
  return rest;
}

Experiment Experiment::ending_at(Millis end) const {
  Experiment shorter = *this;
  shorter.length = end;
  std::erase_if(shorter.faults, [end](const auto& line) { return line.at > end || (line.at == end && need_of(line)); });
  return shorter;
}

Experiment Experiment::shifted(Millis by) const {
  Experiment other = *this;
  for (nemesis::FaultEvent& line : other.faults) {
    if (line.at > Millis(0)) line.at = std::clamp(line.at + by, Millis(0), length);
  }
  return other;
}

checkers::Value to_value(const Experiment& experiment) {
  return checkers::List{nemesis::to_text({"", experiment.faults, {}}), experiment.length.count(), experiment.has_tour};
}

Experiment experiment_in(const checkers::Value& value) {
  const checkers::List& parts = value.list();
  return {nemesis::parse_schedule(parts[0].string()).value_or(nemesis::Schedule()).faults, Millis(parts[1].integer()),
          parts[2].boolean()};
}

RunEffects::RunEffects(Experiment experiment, const RunSettings& settings, const Played& played)
    : experiment_(std::move(experiment)), programs_by_node_(settings.cluster.programs_by_node) {
  using enum Need::Kind;
  const std::vector<std::string> nodes = nemesis_settings(settings).nodes;
  for (const checkers::NodeExit& exit : played.history.exits) {
    if (exit.expected || !std::ranges::contains(nodes, exit.node)) continue;
    const Millis at = std::min(time_in_schedule(exit.time, settings) + Millis(1), experiment_.length);
    exits_.push_back(nemesis::event_of(at, LineAction::kKill, {exit.node}));
    add({kRestart});
  }
  for (const checkers::Event& record : played.history.events) {
    for (const FileEffect& effect : file_effects_in(record)) {
      if (effect.kind == FileEffect::Kind::kEnded) {
        add_crash(record, time_in_schedule(record.time, settings), effect);
        continue;
      }
      if (effect.kind != FileEffect::Kind::kFailed) add({kPowerLoss});
      add(need_of(effect));
    }
  }
  for (const nemesis::FaultEvent& line : experiment_.faults) {
    const std::optional<Need> effect = need_of(line);
    if (!effect || (effect->kind == kRestart && played.history.exits.empty())) continue;
    if (effect->kind != kTorn || has({kPowerLoss})) add(*effect);
    if (line.action == LineAction::kTerminate) add({kShutdown});
    std::vector<std::string> victims = line.nodes;
    for (const nemesis::Cut& cut : line.cuts) victims.insert(victims.end(), {cut.from, cut.to});
    for (const std::string& victim : victims) {
      const std::optional<Need> role = nemesis::is_placeholder(victim, line) ? std::nullopt : role_of(victim);
      if (role) add(*role);
    }
  }
}

std::optional<Need> RunEffects::role_of(const std::string& node) const {
  const auto program = programs_by_node_.find(programs_by_node_.contains(node) ? node : "");
  if (program == programs_by_node_.end()) return std::nullopt;
  return Need{Need::Kind::kRole, program->second};
}

void RunEffects::spare_roles(const Needs& roles, const std::optional<Need>& only, Experiment& rest) const {
  std::vector<nemesis::FaultEvent> without_victims;
  for (nemesis::FaultEvent& line : rest.faults) {
    const auto is_spared = [&](const std::string& node) {
      const std::optional<Need> role = nemesis::is_placeholder(node, line) ? std::nullopt : role_of(node);
      return role && roles.contains(*role);
    };
    if (!need_of(line) || (only && need_of(line) != only)) continue;
    nemesis::FaultEvent narrower = line;
    std::erase_if(narrower.nodes, is_spared);
    std::erase_if(narrower.cuts, [&](const nemesis::Cut& cut) { return is_spared(cut.from) || is_spared(cut.to); });
    if (narrower == line) continue;
    if (narrower.nodes.empty() && narrower.cuts.empty()) {
      without_victims.push_back(line);
      continue;
    }
    line = std::move(narrower);
    if (line.action == LineAction::kPartition)
      std::tie(line.shape, line.sides) = std::pair("link", decltype(line.sides)());
  }
  rest = rest.without_lines(without_victims);
}

Experiment RunEffects::without(const Need& fault, const Needs& roles) const {
  Experiment rest = experiment_;
  spare_roles(roles, fault, rest);
  return rest;
}

void RunEffects::add(const Need& effect) {
  std::erase(effects_, effect);
  effects_.push_back(effect);
}

// Most crashes come after an answer, or after a write that the node was done with. These have no crash point.
void RunEffects::add_crash(const checkers::Event& record, Millis at, const FileEffect& end) {
  for (size_t i = experiment_.faults.size(); i-- > 0;) {
    const nemesis::FaultEvent& line = experiment_.faults[i];
    if (!nemesis::kills(line.action) || !may_have_caused(line, record, at)) continue;
    const bool is_exact = line.point || !end.next.empty();
    if (line.point ? line.point->is_message() : !is_exact && end.call == FileEffect::Call::kWrite) return;
    crashes_.push_back({i, at, need_of(end), is_exact});
    return add(crashes_.back().point);
  }
}

std::vector<Need> RunEffects::of_kind(Need::Kind kind) const {
  std::vector<Need> some = effects_;
  std::erase_if(some, [kind](const Need& each) { return each.kind != kind; });
  return some;
}

bool RunEffects::has(const Need& need) const { return std::ranges::contains(effects_, need); }

bool RunEffects::has_all(const Needs& needs) const {
  return std::ranges::all_of(needs, std::bind_front(&RunEffects::has, this));
}

bool RunEffects::still_has(const Need& need) const {
  if (need.kind != Need::Kind::kCrashPoint) return has(need);
  return std::ranges::any_of(crashes_, [&need](const Crash& each) { return each.point == need && each.is_exact; });
}

Needs RunEffects::beyond(const Needs& needs) const {
  using enum Need::Kind;
  Needs others(effects_.begin(), effects_.end());
  for (const Need& need : needs) {
    others.erase(need);
    if (need.kind >= kShutdown && need.kind != kRole) others.erase({kRestart});
    if (need.kind == kUnsynced) others.erase({kPowerLoss});
    if (need.kind == kFailedCall) others.erase({kDiskError});
  }
  return others;
}

void RunEffects::move(const Crash& crash, Moved moved, std::vector<nemesis::FaultEvent>& faults) const {
  nemesis::FaultEvent& line = faults[crash.line];
  line.at = std::min(crash.at + kClearlyLater, experiment_.length);
  line.point.reset();
  if (moved == Moved::kAfterAnswer) line.point = {.is_after = true, .call = nemesis::CrashPoint::Call::kAnswer};
  // An earlier restart would find nothing to do, or cancel the crash.
  for (size_t i = crash.line + 1; i < faults.size(); ++i) {
    nemesis::FaultEvent& restart = faults[i];
    if (restart.action != LineAction::kRestart || restart.at <= crash.at ||
        std::ranges::find_first_of(restart.nodes, line.nodes) == restart.nodes.end())
      continue;
    restart.at = std::max(restart.at, std::min(line.at + kClearlyLater, experiment_.length));
    return;
  }
}

Experiment RunEffects::without(const Needs& needs, Moved moved) const {
  using Kind = Need::Kind;
  Experiment rest = experiment_;
  for (const Crash& crash : crashes_) {
    if (needs.contains(crash.point)) move(crash, moved, rest.faults);
  }
  const bool keeps_power = needs.contains({Kind::kPowerLoss}),
             stops_tearing = keeps_power || needs.contains({Kind::kTorn});
  for (nemesis::FaultEvent& line : rest.faults) {
    using enum nemesis::FaultEvent::Action;
    if (line.action == kTearDisk && stops_tearing)
      std::tie(line.action, line.delay) = std::pair(kSlowDisk, kTornSyncTime);
    if (line.action == kKill && stops_tearing) line.action = kCutPower;  // on such a disk it was one
    if (line.action == kTerminate && needs.contains({Kind::kShutdown})) line.action = kKill;
    if (keeps_power) line.action = nemesis::info(line.action).with_power.value_or(line.action);
  }
  const bool keeps_disk = needs.contains({Kind::kDiskError});
  for (const Need& need : needs) {
    if (need.kind == Kind::kUnsynced ? !keeps_power : need.kind == Kind::kFailedCall && !keeps_disk)
      rest.spared.insert(need);
  }
  if (keeps_disk || std::ranges::contains(needs, Kind::kFailedCall, &Need::kind))
    rest.faults.insert(rest.faults.end(), exits_.begin(), exits_.end());
  sort_by_time(rest.faults);
  spare_roles(needs, std::nullopt, rest);
  std::vector<nemesis::FaultEvent> unwanted = rest.faults;
  std::erase_if(unwanted, [&needs](const auto& line) { return !need_of(line) || !needs.contains(*need_of(line)); });
  return rest.without_lines(unwanted);
}

}  // namespace harness
