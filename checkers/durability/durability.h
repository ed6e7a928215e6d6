// The checker `durability`: when all faults are over, final reads show what was acknowledged, and nothing that failed.
// No model of isolation or order demands that: a store that keeps nothing is serializable.
//
// It judges registers of one value, transactions and banks. Carts, sets, counters, queues and registers with siblings
// have checkers of their own for the same promise.
#pragma once

#include <vector>

#include "checkers/trial.h"

namespace checkers {

// The rows of the promise table; none where another checker has them.
std::vector<Promise> durability_promises(const TestInfo& test, const Terms& terms);
bool has_durability_to_judge(const Trial& trial);
Result check_durability(const Trial& trial);

}  // namespace checkers
