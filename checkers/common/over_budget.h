// How a history tells that a run or a node passed a limit of the harness.
#pragma once

#include <string_view>

namespace checkers {

// A simulated run passed its budget of events or memory, and was ended there: a broken rule (NodeExit::broken_rule) has
// words that begin like this.
inline constexpr std::string_view kOverBudget = "the run passed its budget of ";
// How the report of a node begins that the harness ended at a limit.
inline constexpr std::string_view kPassedLimit = "The harness ended this node: ";

}  // namespace checkers
