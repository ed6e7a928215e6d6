// The built-in model for key-value histories that are more than plain reads and writes (docs/guides/models.md).
#pragma once

#include "checkers/linear/step_check.h"

namespace checkers {

Result check_key_value(const CheckerInput& input, linear::StepHistory history);

}  // namespace checkers
