#include "harness/search/fuzz/coverage.h"

#include <algorithm>

namespace harness {

std::string goal_of(nemesis::FaultEvent::Action action) { return "fault: " + std::string(to_string(action)); }
std::string goal_of(const nemesis::CrashSite& site) { return "crash point: " + site.name(); }
std::string goal_of_custom(const std::string& fault) { return "command: " + fault; }

SearchCoverage coverage_of(const Played& played) {
  SearchCoverage coverage;
  for (const nemesis::FaultEvent& fault : played.faults) {
    if (!fault.custom.empty()) {
      coverage[goal_of_custom(fault.custom)] = 0;
    } else if (!nemesis::info(fault.action).in_force.empty()) {
      coverage[goal_of(fault.action)] = 0;
    }
  }
  for (const checkers::Event& event : played.history.events) {
    if (event.process != checkers::kNemesisProcess || !event.fields["done"].boolean() ||
        !event.fields["error"].is_null())
      continue;
    if (event.value["site"].is_string()) coverage["crash point: " + event.value["site"].string()] = 1;
    if (event.f == "begin") coverage[goal_of_custom(event.value["fault"].string())] = 1;
    if (event.f == "upgrade") coverage[goal_of(nemesis::FaultEvent::Action::kUpgrade)] = 1;
  }
  for (const checkers::Result& result : played.judgement.results) {
    for (const checkers::Value& name : result.details["took_effect"].list()) {
      const nemesis::Action* action = nemesis::find_action(name.string());
      if (action != nullptr && action->operands != nemesis::Action::Operands::kCustom)
        coverage[goal_of(action->id)] = 1;
    }
    for (const auto& [name, reached] : result.details["reached"].map())
      coverage["assertion: " + name] = reached.boolean() ? 1 : 0;
  }
  return coverage;
}

std::vector<std::pair<std::string, int64_t>> rarest_first(const SearchCoverage& coverage) {
  std::vector<std::pair<std::string, int64_t>> goals(coverage.begin(), coverage.end());
  std::ranges::stable_sort(goals, {}, [](const auto& each) { return each.second; });
  return goals;
}

checkers::List coverage_to_value(const SearchCoverage& coverage) {
  checkers::List goals;
  for (const auto& [name, seeds] : rarest_first(coverage))
    goals.push_back(checkers::Map{{"name", name}, {"seeds", seeds}});
  return goals;
}

}  // namespace harness
