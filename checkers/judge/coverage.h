// A run is valid only if every promise that it printed was judged. This file enforces that by comparing the results
// with the promise table, so that the checkers need not.
#pragma once

#include <vector>

#include "checkers/verdict.h"

namespace checkers {

// Adds an unknown result for each promised row that has no result. It also makes an existing result unknown if the
// result has no evidence, or is `reported` although all its rows are promised. The result of `crashes` becomes unknown
// if it is the only valid one.
void demand_every_promise(const TestInfo& test, std::vector<Result>& results);

// The capability that marks a run without final reads.
inline constexpr std::string_view kNoFinalReads = "no-final-reads";
// True if `checker` does not apply because the run has no final reads. For registers, such a run promises only
// linearizability.
bool is_left_out(const TestInfo& test, std::string_view checker);

}  // namespace checkers
