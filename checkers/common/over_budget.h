// The prefixes by which a NodeExit's report says that a run or a node exceeded a limit of the harness.
#pragma once

#include <string_view>

namespace checkers {

// Says that a simulated run exceeded its budget of events or memory, and was ended. In a NodeExit's report, this text
// comes right after the prefix NodeExit::kBrokenRule.
inline constexpr std::string_view kOverBudget = "the run passed its budget of ";
// The prefix of a report which says that the harness ended a node for exceeding a limit.
inline constexpr std::string_view kPassedLimit = "The harness ended this node: ";

}  // namespace checkers
