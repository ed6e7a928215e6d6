// The checkers of session guarantees and causal consistency.
#pragma once

#include "checkers/input.h"

namespace checkers {

Result check_sessions(const CheckerInput& input);
Result check_causal(const CheckerInput& input);
Result check_causal_convergent(const CheckerInput& input);

}  // namespace checkers
