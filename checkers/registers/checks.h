// The checker of lost and invented values of registers.
#pragma once

#include "checkers/input.h"

namespace checkers {

Result check_siblings(const CheckerInput& input);

}  // namespace checkers
