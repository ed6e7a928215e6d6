// The checker of stale reads, for all data types.
#pragma once

#include "checkers/input.h"

namespace checkers {

Result check_quorum_reads(const CheckerInput& input);

}  // namespace checkers
