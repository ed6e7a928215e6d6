// The checker of linearizability.
#pragma once

#include "checkers/input.h"

namespace checkers {

Result check_linearizable(const CheckerInput& input);

}  // namespace checkers
