// The checkers of what replicas hold, and which nodes hold it.
#pragma once

#include "checkers/input.h"

namespace checkers {

Result check_convergence(const CheckerInput& input);
Result check_holders(const CheckerInput& input);
Result check_routing(const CheckerInput& input);

// Whether the history has anything for `holders`, and for `routing`, to judge.
bool names_any_holders(const CheckerInput& input);
bool has_routing_tables(const CheckerInput& input);

}  // namespace checkers
