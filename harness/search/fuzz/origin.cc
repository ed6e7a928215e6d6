#include "harness/search/fuzz/origin.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <sstream>

#include "harness/search/fuzz/ageing.h"
#include "harness/session/possible_faults.h"
#include "harness/settings/calm_start.h"
#include "nemesis/long_outage.h"
#include "nemesis/track.h"

namespace harness {
namespace {

using FaultLines = std::vector<nemesis::FaultEvent>;
using FaultId = nemesis::FaultEvent::Action;

// The nemesis of a fault that a branch can begin with, or "".
std::string_view nemesis_of_branch(FaultId action) {
  constexpr std::string_view kNemeses[] = {"kill", "power-loss", "pause", "partition"};
  const auto* found = std::ranges::find(kNemeses, action, nemesis::main_action_of);
  return found == std::end(kNemeses) ? "" : *found;
}

bool mixes_with_others(const std::string& name, const RunSettings& s) {
  const nemesis::Nemesis& info = *nemesis::find_nemesis(name);
  if (name == "custom")
    return std::ranges::all_of(nemesis_settings(s).custom_faults, &nemesis::CustomFault::is_routine);
  return name != nemesis::kLongOutage && !info.loses_disks && !info.strikes_alone &&
         (!info.kills || s.cluster.survives_kill());
}

// At the same time the fault precedes a restart, to wait for the recovery.
RunSettings with_fault(RunSettings s, nemesis::FaultEvent fault, const SwarmFrame& frame) {
  FaultLines lines = schedule_of(s).value_or(nemesis::Schedule()).faults;
  const auto insert = [&lines](const nemesis::FaultEvent& line) {
    const auto is_later = [&line](const nemesis::FaultEvent& each) {
      return each.at > line.at || (line.point && each.at == line.at && each.action == FaultId::kRestart);
    };
    lines.insert(std::ranges::find_if(lines, is_later), line);
  };
  fault.at -= calm_start_of(s).fault_delay;
  nemesis::FaultEvent end = nemesis::ending(nemesis::info(fault.action).undo, fault.nodes);
  end.at =
      std::min(s.time_limit, fault.at + std::max(Millis(1'000), nemesis::outlasting(s.cluster.faults.elects_within)));
  insert(fault);
  insert(end);
  s.given_faults = std::move(lines);
  std::erase(s.nemeses, "none");
  if (const std::string_view name = nemesis_of_branch(fault.action); !std::ranges::contains(s.nemeses, name))
    s.nemeses.emplace_back(name);
  use_disk_rules(s, frame);
  return s;
}

}  // namespace

std::string to_text(const SeedOrigin& origin) {
  std::vector<std::string> parts;
  for (const auto& [seed, fault] : origin) parts.push_back(fmt::format("{} {}", seed, nemesis::to_line(fault)));
  return fmt::format("{}", fmt::join(parts, "; "));
}

std::expected<SeedOrigin, std::string> parse_origin(const std::string& text) {
  SeedOrigin origin;
  std::istringstream parts(text);
  for (std::string part; std::getline(parts, part, ';');) {
    std::istringstream words(part);
    Branch& branch = origin.emplace_back();
    std::string line;
    words >> branch.seed >> std::ws;
    std::getline(words, line);
    const auto faults = nemesis::parse_schedule(line).value_or(nemesis::Schedule()).faults;
    if (faults.size() != 1 || faults.front().trigger || nemesis_of_branch(faults.front().action).empty()) {
      return std::unexpected(fmt::format(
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

std::expected<RunSettings, std::string> settings_of_seed(const SwarmFrame& frame, const SearchStrategy& strategy,
                                                         uint64_t seed, const SeedOrigin& origin) {
  if (origin.empty()) return draw_seed(frame, strategy, seed);
  if (!strategy.learns()) return std::unexpected(std::string("only the seeds of a target file can be continued"));
  const auto& [earlier, fault] = origin.back();
  auto parent = settings_of_seed(frame, strategy, earlier, {origin.begin(), origin.end() - 1});
  if (!parent) return parent;
  if (!can_be_continued(*parent) || fault.at < calm_start_of(*parent).fault_delay ||
      fault.at >= main_phase_length(*parent))
    return std::unexpected(fmt::format("seed {} cannot be continued with \"{}\"", earlier, nemesis::to_line(fault)));
  RunSettings s = with_fault(std::move(*parent), fault, frame);
  RunSettings listed = s;
  listed.schedule = {"", *s.given_faults, {}};
  return validate(listed, strategy.system()).transform([&s] { return s; });
}

}  // namespace harness
