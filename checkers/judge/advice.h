// What the user can change so that an unknown result becomes a verdict.
#pragma once

#include <string>

#include "checkers/input.h"

namespace checkers {

// For an unknown result whose checker has given no advice of its own: it had nothing to examine, or was kept from it.
std::string advice_for(const CheckerInput& input, const Result& result);

}  // namespace checkers
