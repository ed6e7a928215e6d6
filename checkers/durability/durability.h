// The checker `durability`: after the last fault, final reads show everything that was acknowledged and nothing that
// failed. No isolation or consistency model demands durability: even a store that keeps nothing is serializable.
//
// This checker judges single-valued registers, transactions and banks. The durability of carts, sets, counters, queues
// and registers with siblings is judged by their own checkers.
#pragma once

#include <vector>

#include "checkers/input.h"

namespace checkers {

// Returns this checker's rows for the table of the run's guarantees. Empty if another checker judges the workload's
// durability.
std::vector<Promise> durability_promises(const TestInfo& test, const Promises& promises);
bool has_durability_to_judge(const CheckerInput& input);
Result check_durability(const CheckerInput& input);

}  // namespace checkers
