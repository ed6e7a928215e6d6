// The checker `log`: logs that clients append to and read whole (checkers/rules.md).
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "checkers/verdict.h"

namespace checkers {

struct CheckerInput;

inline constexpr std::string_view kLogPromise =
    "no record of a log is lost, duplicated, moved or invented, and all nodes show the same records";

// Returns this checker's rows for the table of the run's guarantees. `limit` is appended to the wording of a guarantee,
// to state its exception for lost disks. `limit` may be empty.
std::vector<Promise> log_promises(const Guarantees& guarantees, const std::string& limit);

Result check_log(const CheckerInput& input);

}  // namespace checkers
