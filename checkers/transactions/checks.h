// The checkers of the isolation of transactions.
#pragma once

#include "checkers/input.h"

namespace checkers {

Result check_list_append(const CheckerInput& input);
Result check_rw_register(const CheckerInput& input);

}  // namespace checkers
