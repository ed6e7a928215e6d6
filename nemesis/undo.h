// Tells the actions that end a fault from those that begin one.
#pragma once

#include <algorithm>

#include "nemesis/action.h"

namespace nemesis {

inline bool only_ends_a_fault(FaultEvent::Action action) {
  return std::ranges::any_of(all_actions(),
                             [action](const Action& other) { return !other.in_force.empty() && other.undo == action; });
}

}  // namespace nemesis
