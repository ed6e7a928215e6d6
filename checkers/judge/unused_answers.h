// Some checkers ask only whether a write was acknowledged. If its answer says more, that was not tested.
#pragma once

#include "checkers/input.h"

namespace checkers {

// Adds such answers of an imported history to what `result` has left out.
void note_unused_answers(const CheckerInput& input, Result& result);

}  // namespace checkers
