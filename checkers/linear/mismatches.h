// Checks compare-and-sets that failed because the key did not hold the expected value. Each is a read of some other
// value, so the history must stay linearizable if such a read takes its place.
#pragma once

#include "checkers/explain.h"
#include "checkers/input.h"
#include "checkers/linear/from_operations.h"

namespace checkers::linear {

struct MismatchCounts {
  int64_t checked = 0;
  int64_t undecided = 0;  // those of keys on which the limit of work was reached
};

// `translation.history` must be linearizable. Adds at most one violation for each key.
MismatchCounts check_mismatches(const Translation& translation, const CheckerInput& input, Findings& findings);

}  // namespace checkers::linear
