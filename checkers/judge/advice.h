// What the user can change so that an unknown result becomes a verdict.
#pragma once

#include <string>

#include "checkers/input.h"

namespace checkers {

// Gives an unknown result the advice and the reason that its checker has left open. Other results keep no advice.
void add_advice(const CheckerInput& input, Result& result);

}  // namespace checkers
