// Guesses the initial value of a key whose history is not linearizable, to suggest --initial. If the store already held
// data when the recording began, a correct history can look broken.
#pragma once

#include <optional>

#include "checkers/linear/linearizability.h"

namespace checkers::linear {

// Guesses the key's initial value. The candidates are the values seen by operations that began before any write had
// returned. The result is:
// - a candidate that was seen before any write of it began, if there is one;
// - otherwise, a candidate that makes the history of the violating key linearizable;
// - otherwise, nullopt.
// Costs O(operations of the key) and a few short searches.
std::optional<Value> first_value(const History& history, const Violation& violation, const CheckOptions& how);

}  // namespace checkers::linear
