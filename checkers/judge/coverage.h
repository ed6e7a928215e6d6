// A run is valid only if each promise that it printed was judged. Checkers do not have to remember that: their results
// are held against the promise table here.
#pragma once

#include <vector>

#include "checkers/verdict.h"

namespace checkers {

// For each promised row without a result, adds one that is unknown. A result that has no evidence, or only reports
// where everything is promised, becomes unknown. So does `crashes` if nothing else is valid.
void demand_every_promise(const TestInfo& test, std::vector<Result>& results);

// Among the capabilities of a run that ends without final reads.
inline constexpr std::string_view kNoFinalReads = "no-final-reads";
// Such a run promises nothing that these checkers judge. Of registers it promises linearizability alone.
bool is_left_out(const TestInfo& test, std::string_view checker);

}  // namespace checkers
