// Convergence as far as clients see it: compares the final reads that were sent to different nodes. A stale replica
// goes unnoticed if it answers none of them, or if its answers are merged with those of others.
#pragma once

#include "checkers/input.h"

namespace checkers {

Result compare_final_reads(const CheckerInput& input);

}  // namespace checkers
