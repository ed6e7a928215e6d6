// The checkers of what data the replicas hold, and of which nodes hold a key.
#pragma once

#include "checkers/input.h"

namespace checkers {

Result check_convergence(const CheckerInput& input);
Result check_holders(const CheckerInput& input);
Result check_routing(const CheckerInput& input);

// These two functions say whether the history has anything to judge for the checkers `holders` and `routing`.
bool names_any_holders(const CheckerInput& input);
bool has_routing_tables(const CheckerInput& input);

}  // namespace checkers
