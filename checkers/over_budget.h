// How a history tells that its simulated run passed its budget of events or memory, and was ended there: as a broken
// rule (NodeExit::broken_rule) whose words begin like this.
#pragma once

#include <string_view>

namespace checkers {

inline constexpr std::string_view kOverBudget = "the run passed its budget of ";

}  // namespace checkers
