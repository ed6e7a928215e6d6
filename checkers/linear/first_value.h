// Guesses the initial value of a key whose history is not linearizable, to suggest --initial. If the store already held
// data when the recording began, a correct history can look broken.
#pragma once

#include <optional>

#include "checkers/linear/linearizability.h"

namespace checkers::linear {

// Returns a value that was read before any write of that value began. Failing that, returns an initial value that makes
// the violation's key linearizable, or nullopt if there is none. Costs O(operations of the key) and a few short
// searches.
std::optional<Value> first_value(const History& history, const Violation& violation, const Judging& how);

}  // namespace checkers::linear
