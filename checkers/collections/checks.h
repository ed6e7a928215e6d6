// The checkers of carts, sets, queues, banks, ids and echoes. `kafka` and `log` have headers of their own.
#pragma once

#include "checkers/input.h"

namespace checkers {

Result check_cart(const CheckerInput& input);
Result check_set(const CheckerInput& input);
Result check_set_full(const CheckerInput& input);
Result check_last_read(const CheckerInput& input);  // Jepsen's checker `set`: set-full, of the last read alone
Result check_strong_set(const CheckerInput& input);
Result check_queue(const CheckerInput& input);
Result check_total_queue(const CheckerInput& input);
Result check_unique_ids(const CheckerInput& input);
Result check_echo(const CheckerInput& input);
Result check_bank(const CheckerInput& input);

}  // namespace checkers
