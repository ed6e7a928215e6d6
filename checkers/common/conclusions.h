// The first sentence of a proof: what the anomaly means, in plain words. A new anomaly gets one row in conclusions.cc:
//
//   {"lost write", "An acknowledged write to {} is lost."},
#pragma once

#include "checkers/verdict.h"

namespace checkers {

// Puts the conclusion before an explanation that begins with its definitions, "Let A = …". Any other explanation must
// begin with a conclusion of its own.
Witness with_conclusion(Witness witness);

}  // namespace checkers
