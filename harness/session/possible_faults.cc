#include "harness/session/possible_faults.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>

namespace harness {
namespace {

std::vector<std::string> nemeses_that_draw(nemesis::FaultEvent::Action action, std::vector<std::string> names) {
  const auto is_it = [action](auto drawn) { return drawn == action || nemesis::info(drawn).undo == action; };
  std::erase_if(names, [&is_it](const std::string& name) {
    const auto& actions = nemesis::find_nemesis(name)->actions;
    return std::none_of(actions.begin(), actions.end(), is_it);
  });
  return names;
}

}  // namespace

std::expected<nemesis::Schedule, std::string> schedule_of(const RunSettings& settings) {
  if (settings.schedule) return *settings.schedule;
  auto drawn = settings.given_faults ? nemesis::Schedule{"", *settings.given_faults, {}}
                                     : nemesis::draw_schedule(nemesis_settings(settings));
  if (!drawn) return drawn;
  drawn->tour = settings.given_tour;
  nemesis::fit_to_roles(drawn->faults, settings.cluster.roles);
  return drawn;
}

std::expected<std::vector<std::string>, std::string> leave_out_impossible(RunSettings& settings,
                                                                          nemesis::Schedule& schedule, Hosts& hosts) {
  if (!schedule.tour.empty()) {
    for (const auto action : {nemesis::FaultEvent::Action::kPartition, nemesis::FaultEvent::Action::kCutClients}) {
      if (const Hosts::Status prepared = hosts.prepare(action); !prepared)
        return std::unexpected("a tour is not possible here: " + prepared.error());
    }
  }
  std::set<nemesis::FaultEvent::Action> actions;
  for (const nemesis::FaultEvent& fault : schedule.faults) actions.insert(fault.action);
  std::vector<std::string> refusals;
  for (const auto action : actions) {
    const Hosts::Status prepared = hosts.prepare(action);
    if (prepared) continue;
    std::vector<std::string> refused = nemeses_that_draw(action, settings.nemeses);
    const bool may_leave_out = settings.all_nemeses && !settings.schedule;
    if (refused.empty() && may_leave_out) continue;  // the nemesis that generates this action has already been dropped
    // If no nemesis generates this action, it came from a schedule. Name the action itself in the error.
    if (refused.empty()) refused.emplace_back(nemesis::to_string(action));
    const std::string error =
        fmt::format("nemesis {} is not possible here: {}", fmt::join(refused, ","), prepared.error());
    if (!may_leave_out) return std::unexpected(error);
    for (const std::string& name : refused) {
      std::erase(settings.nemeses, name);
      settings.nemeses_left_out.push_back(name + " (not possible on these hosts)");
    }
    refusals.push_back(error);
  }
  if (refusals.empty()) return refusals;
  if (settings.nemeses.empty()) settings.nemeses = {"none"};
  auto drawn = schedule_of(settings);
  if (!drawn) return std::unexpected(drawn.error());
  schedule = std::move(*drawn);
  return refusals;
}

}  // namespace harness
