// The checkers that judge or measure how stale the reads of registers are.
#pragma once

#include "checkers/input.h"

namespace checkers {

Result check_regular(const CheckerInput& input);
Result check_safe(const CheckerInput& input);
Result check_staleness(const CheckerInput& input);

}  // namespace checkers
