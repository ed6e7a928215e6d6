// Each kind of operation that has succeeded must succeed again after the last fault. The harness sends an operation of
// each kind that has not, and the checker `recovery` reads the outcome.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "checkers/operations.h"

namespace checkers {

// The kinds, by their `f`, that succeeded before the last fault and not since. Each has the operations that are worth
// repeating, the newest first: those that came after its last success, or else that success itself.
std::map<std::string, std::vector<const Operation*>> unresumed_operations(const Operations& operations);
// Those of these kinds that the harness has not sent again.
std::vector<std::string> untried_kinds(const Operations& operations);

}  // namespace checkers
