// What the seeds of a search have reached: faults, crash points, maintenance, and the store's assertions.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "harness/search/fuzz/play.h"

namespace harness {

// In how many seeds each goal was reached. A goal has a name such as "fault: kill".
using SearchCoverage = std::map<std::string, int64_t>;

inline constexpr std::string_view kGoalOfOldStore = "start: an old store";
std::string goal_of(nemesis::FaultEvent::Action action);
std::string goal_of(const nemesis::CrashSite& site);
std::string goal_of_custom(const std::string& fault);

// 1 for what the run has reached, and 0 for what it has only tried or declared.
SearchCoverage coverage_of(const Played& played);

// The nemeses of a run. If it has a schedule, also those that would generate its lines.
std::set<std::string> nemeses_of(const RunSettings& settings);
// Those of which the run has carried out a fault, or else "none".
std::vector<std::string> injected_nemeses(const Played& played, const RunSettings& settings);

std::vector<std::pair<std::string, int64_t>> rarest_first(const SearchCoverage& coverage);
checkers::List coverage_to_value(const SearchCoverage& coverage);  // in that order

}  // namespace harness
