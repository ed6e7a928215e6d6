// The prefixes by which a NodeExit's report says that a run or a node exceeded a limit of the harness.
#pragma once

#include <string_view>

namespace checkers {

// A simulated run exceeded its budget of events or memory, and was ended. In the report, this text comes right after
// the prefix NodeExit::kBrokenRule.
inline constexpr std::string_view kOverBudget = "the run passed its budget of ";
// The harness ended a node that exceeded a limit.
inline constexpr std::string_view kPassedLimit = "The harness ended this node: ";

}  // namespace checkers
