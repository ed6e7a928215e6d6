// The checkers of how old the values are that reads of registers return.
#pragma once

#include "checkers/input.h"

namespace checkers {

Result check_regular(const CheckerInput& input);
Result check_safe(const CheckerInput& input);
Result check_staleness(const CheckerInput& input);

}  // namespace checkers
