#include "harness/session/possible_faults.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>

namespace harness {

tl::expected<nemesis::Schedule, std::string> schedule_of(const RunSettings& settings) {
  return settings.schedule ? *settings.schedule : nemesis::draw_schedule(nemesis_settings(settings));
}

tl::expected<std::vector<std::string>, std::string> leave_out_impossible(RunSettings& settings,
                                                                         nemesis::Schedule& schedule, Hosts& hosts) {
  std::set<nemesis::FaultEvent::Action> actions;
  for (const nemesis::FaultEvent& fault : schedule.faults) actions.insert(fault.action);
  std::vector<std::string> refusals;
  for (const auto action : actions) {
    const Hosts::Status prepared = hosts.prepare(action);
    if (prepared) continue;
    const auto does = [action](const nemesis::FaultEvent& fault) { return fault.action == action; };
    std::vector<std::string> refused;
    for (const std::string& name : settings.nemeses) {
      RunSettings alone = settings;
      alone.nemeses = {name};
      const auto drawn = nemesis::draw_schedule(nemesis_settings(alone));
      if (drawn && std::any_of(drawn->faults.begin(), drawn->faults.end(), does)) refused.push_back(name);
    }
    if (refused.empty()) refused.emplace_back(nemesis::to_string(action));  // a line of a schedule
    const std::string error =
        fmt::format("nemesis {} is not possible here: {}", fmt::join(refused, ","), prepared.error());
    if (!settings.all_nemeses || settings.schedule) return tl::unexpected(error);
    for (const std::string& name : refused) std::erase(settings.nemeses, name);
    refusals.push_back(error);
  }
  if (refusals.empty()) return refusals;
  if (settings.nemeses.empty()) settings.nemeses = {"none"};
  auto drawn = schedule_of(settings);
  if (!drawn) return tl::unexpected(drawn.error());
  schedule = std::move(*drawn);
  return refusals;
}

}  // namespace harness
