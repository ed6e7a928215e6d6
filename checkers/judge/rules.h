// The user's own rules over the history (docs/guides/applications.md). Their program has answered during the run, and
// each line of its answer is a record kRuleRecord. Every rule becomes a checker with a result of its own.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "checkers/judge/checker.h"

namespace checkers {

// The entry in TestInfo::capabilities for a store with rules, and the name of the checker that reports on their
// program.
inline constexpr std::string_view kRules = "rules";

// The names of the results, such as "rule billed-once", in the order in which the program first named the rules.
std::vector<std::string> names_of_rules(const History& history);
// `name` is one of those, and must outlive the checker.
Checker checker_of_rule(const std::string& name);

// The checker `rules` is unknown if the program did not run to its end, since it may have left rules out.
bool lacks_answer_of_rules(const CheckerInput& input);
Result check_program_of_rules(const CheckerInput& input);

}  // namespace checkers
