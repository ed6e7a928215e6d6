// The checker `recovery`: when all faults are over, some node answers for every key, and some node takes writes.
#pragma once

#include <string_view>

#include "checkers/verdict.h"

namespace checkers {

// The phase of a run that begins when the store's time to recover is over. Runs whose keys are all answered have none.
inline constexpr std::string_view kRecoveryLimit = "recovery-limit";

struct Trial;

Promise recovery_promise();
bool has_recovery_to_judge(const Trial& trial);
Result check_recovery(const Trial& trial);

}  // namespace checkers
