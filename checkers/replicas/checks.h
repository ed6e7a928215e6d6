// Declares the checkers that examine the replicas: what data they store, and which nodes store each key.
#pragma once

#include "checkers/input.h"

namespace checkers {

Result check_convergence(const CheckerInput& input);
Result check_holders(const CheckerInput& input);
Result check_routing(const CheckerInput& input);

// True if the history has anything for the checker `holders` to judge. The next function does the same for the checker
// `routing`.
bool names_any_holders(const CheckerInput& input);
bool has_routing_tables(const CheckerInput& input);
// A sentence to append if the members ended with different routing tables; otherwise "".
std::string differing_epochs(const CheckerInput& input);

}  // namespace checkers
