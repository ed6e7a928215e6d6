// The checkers of the nodes and the run as a whole. `faults` and `messages` have headers of their own.
#pragma once

#include "checkers/input.h"

namespace checkers {

Result check_availability(const CheckerInput& input);
bool has_odd_answers(const CheckerInput& input);
Result check_answers(const CheckerInput& input);
Result check_crashes(const CheckerInput& input);
Result check_logs(const CheckerInput& input);
Result check_clock(const CheckerInput& input);
Result check_stats(const CheckerInput& input);

}  // namespace checkers
