// A run is valid only if every promise that the run printed was judged. This file enforces that rule by comparing the
// results with the promise table, so that no checker has to enforce it.
#pragma once

#include <vector>

#include "checkers/verdict.h"

namespace checkers {

// Adds an unknown result for each promised row that has no result. An existing result becomes unknown if it has no
// evidence, or if it is `reported` although all rows of its checker are promised. The result of `crashes` becomes
// unknown if no other result is valid.
void demand_every_promise(const TestInfo& test, std::vector<Result>& results);

// The capability that marks a run without final reads.
inline constexpr std::string_view kNoFinalReads = "no-final-reads";
// True if `checker` does not apply because the run has no final reads. For registers, such a run promises only
// linearizability.
bool is_left_out(const TestInfo& test, std::string_view checker);

}  // namespace checkers
