// The checker of counters.
#pragma once

#include "checkers/input.h"

namespace checkers {

Result check_counter(const CheckerInput& input);

}  // namespace checkers
