#include "harness/search/fuzz/origin.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <set>
#include <sstream>

#include "harness/search/fuzz/strategy.h"
#include "harness/session/possible_faults.h"
#include "harness/settings/calm_start.h"
#include "nemesis/long_outage.h"
#include "nemesis/track.h"

namespace harness {
namespace {

using FaultLines = std::vector<nemesis::FaultEvent>;
using FaultId = nemesis::FaultEvent::Action;

// The faults that a branch can begin with, and their nemeses.
const std::map<FaultId, std::string> kBranchFaults = {{FaultId::kKill, "kill"},
                                                      {FaultId::kCutPower, "power-loss"},
                                                      {FaultId::kPause, "pause"},
                                                      {FaultId::kPartition, "partition"}};

bool mixes_with_others(const std::string& name, const RunSettings& s) {
  const nemesis::Nemesis& info = *nemesis::find_nemesis(name);
  if (name == "custom")
    return std::ranges::all_of(nemesis_settings(s).custom_faults, &nemesis::CustomFault::is_routine);
  return name != nemesis::kLongOutage && !info.loses_disks && !info.strikes_alone &&
         (!info.kills || s.cluster.survives_kill());
}

// The lines up to the time of `fault`, and that line. At the same time it precedes a restart, to wait for the recovery.
FaultLines beginning_with(const nemesis::FaultEvent& fault, FaultLines lines) {
  std::erase_if(lines, [&fault](const nemesis::FaultEvent& each) { return each.at > fault.at; });
  const auto is_its_restart = [&fault](const nemesis::FaultEvent& each) {
    return fault.point && each.at == fault.at && each.action == FaultId::kRestart;
  };
  lines.insert(std::ranges::find_if(lines, is_its_restart), fault);
  return lines;
}

void end_all_faults(FaultLines& lines, Millis at) {
  std::map<std::pair<FaultId, std::string>, std::set<std::string>> in_force;  // by their ending, and its custom fault
  std::set<std::string> waiting;  // a restart need not end these, because their crash may come later
  for (const nemesis::FaultEvent& line : lines) {
    const nemesis::Action& action = nemesis::info(line.action);
    if (!action.in_force.empty()) {
      in_force[{action.undo, line.custom}].insert(line.nodes.begin(), line.nodes.end());
      if (line.point) waiting.insert(line.nodes.begin(), line.nodes.end());
    } else if (const auto ended = in_force.find({line.action, line.custom}); ended != in_force.end()) {
      for (const std::string& node : line.nodes) ended->second.erase(node);
      if (ended->second.empty() || line.nodes.empty()) in_force.erase(ended);
    }
  }
  if (!waiting.empty()) in_force[{FaultId::kRestart, ""}].merge(waiting);
  for (const auto& [ending, nodes] : in_force) {
    nemesis::FaultEvent line = nemesis::event_of(at, ending.first, {nodes.begin(), nodes.end()});
    if (nemesis::info(ending.first).operands == nemesis::Action::Operands::kNone) line.nodes.clear();
    line.custom = ending.second;
    lines.push_back(std::move(line));
  }
}

// The faults that `own` would have as an independent seed, for so long. The members and their versions stay as they
// are.
nemesis::Settings later_faults(const RunSettings& own, Millis length) {
  nemesis::Settings later = nemesis_settings(own);
  std::erase_if(later.nemeses, [&own](const std::string& name) {
    const nemesis::Nemesis& info = *nemesis::find_nemesis(name);
    return !mixes_with_others(name, own) || info.changes_members || info.needs_old_program;
  });
  later.time_limit = length;
  later.first_start_crash.reset();
  later.ends_with_restart = false;
  return later;
}

RunSettings continued(RunSettings s, nemesis::FaultEvent fault, const RunSettings& own, const SwarmFrame& frame) {
  workloads::Random random = nemesis::random_of("branch", own.cluster.seed);
  FaultLines lines = schedule_of(s).value_or(nemesis::Schedule()).faults;
  fault.at -= calm_start_of(s).fault_delay;
  lines = beginning_with(fault, std::move(lines));
  Millis calm = fault.at + s.fault_length.value_or(s.nemesis_interval / 2);
  if (frame.time_limit) calm = std::max(fault.at, std::min(calm, *frame.time_limit - Millis(1)));
  end_all_faults(lines, calm);

  const Millis rounds = std::min(own.time_limit, own.nemesis_interval * nemesis::between(1, 2, random));
  s.time_limit = frame.time_limit.value_or(calm + rounds);
  const nemesis::Settings later = later_faults(own, s.time_limit - calm);
  for (nemesis::FaultEvent& line : nemesis::draw_schedule(later).value_or(nemesis::Schedule()).faults) {
    line.at += calm;
    lines.push_back(std::move(line));
  }
  s.ends_with_restart |= own.ends_with_restart;
  for (const FaultId action : {FaultId::kKill, FaultId::kRestart}) {
    if (s.ends_with_restart) lines.push_back(nemesis::event_of(s.time_limit - Millis(1), action, later.nodes));
  }

  std::set<std::string> nemeses(s.nemeses.begin(), s.nemeses.end());
  nemeses.insert(later.nemeses.begin(), later.nemeses.end());
  nemeses.insert(kBranchFaults.at(fault.action));
  nemeses.erase("none");
  s.nemeses.assign(nemeses.begin(), nemeses.end());
  if (nemeses.contains("custom") && s.custom.empty()) s.custom = own.custom;
  s.given_faults = std::move(lines);
  use_disk_rules(s, frame);
  return s;
}

}  // namespace

std::string to_text(const SeedOrigin& origin) {
  std::vector<std::string> parts;
  for (const auto& [seed, fault] : origin) parts.push_back(fmt::format("{} {}", seed, nemesis::to_line(fault)));
  return fmt::format("{}", fmt::join(parts, "; "));
}

tl::expected<SeedOrigin, std::string> parse_origin(const std::string& text) {
  SeedOrigin origin;
  std::istringstream parts(text);
  for (std::string part; std::getline(parts, part, ';');) {
    std::istringstream words(part);
    Branch& branch = origin.emplace_back();
    std::string line;
    words >> branch.seed >> std::ws;
    std::getline(words, line);
    const auto faults = nemesis::parse_schedule(line).value_or(nemesis::Schedule()).faults;
    if (faults.size() != 1 || faults.front().trigger || !kBranchFaults.contains(faults.front().action)) {
      return tl::unexpected(fmt::format(
          R"(expected a seed and a line with kill, cut-power, pause or partition, as in "12 @3.250s kill n1", but got "{}")",
          part));
    }
    branch.fault = faults.front();
  }
  return origin;
}

bool can_be_continued(const RunSettings& settings) {
  return std::ranges::all_of(settings.nemeses,
                             [&](const std::string& name) { return mixes_with_others(name, settings); });
}

tl::expected<RunSettings, std::string> settings_of_seed(const SwarmFrame& frame, const SearchStrategy& strategy,
                                                        uint64_t seed, const SeedOrigin& origin) {
  if (origin.empty()) return draw_swarm(frame, strategy, seed);
  if (!strategy.learns()) return tl::unexpected(std::string("only the seeds of a target file can be continued"));
  const auto& [earlier, fault] = origin.back();
  auto parent = settings_of_seed(frame, strategy, earlier, {origin.begin(), origin.end() - 1});
  if (!parent) return parent;
  if (!can_be_continued(*parent) || fault.at < calm_start_of(*parent).fault_delay ||
      fault.at >= main_phase_length(*parent))
    return tl::unexpected(fmt::format("seed {} cannot be continued with \"{}\"", earlier, nemesis::to_line(fault)));
  RunSettings s = continued(std::move(*parent), fault, draw_swarm(frame, strategy, seed), frame);
  RunSettings listed = s;
  listed.schedule = {"", *s.given_faults, {}};
  return validate(listed, strategy.system()).map([&s] { return s; });
}

}  // namespace harness
