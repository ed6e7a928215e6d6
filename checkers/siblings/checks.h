// Declares the checker that finds lost writes, and values that nobody wrote, in registers.
#pragma once

#include "checkers/input.h"

namespace checkers {

Result check_siblings(const CheckerInput& input);
Result check_deleted_values(const CheckerInput& input);

}  // namespace checkers
