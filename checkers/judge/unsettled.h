// What a store promises for the end of a run holds only once the faults are over, and it has had its time to settle.
#pragma once

#include <vector>

#include "checkers/input.h"

namespace checkers {

// Makes violations at the end of a run unknown if a fault could not be ended, or if their keys had only just come back.
void doubt_the_end(const CheckerInput& input, std::vector<Result>& results);

}  // namespace checkers
