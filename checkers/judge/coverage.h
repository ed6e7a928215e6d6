// Ensures that a run is valid only if every guarantee that follows from its settings was actually checked. The results
// are compared with the list of guarantees here, so that the individual checkers need not do that.
#pragma once

#include <vector>

#include "checkers/verdict.h"

namespace checkers {

// Prevents a valid verdict for a run in which some guarantee was not really checked:
// - If a guarantee has no result, an unknown result is added.
// - A result becomes unknown if its checker had nothing to check.
// - A result becomes unknown if its checker covers only guarantees, yet gave the verdict `reported` (not judged).
// - The result of the checker `crashes` becomes unknown if no other result is valid.
void demand_every_promise(const TestInfo& test, std::vector<Result>& results);

// True if `checker` is skipped because the run has no final reads. A register run without final reads guarantees only
// linearizability.
bool is_left_out(const TestInfo& test, std::string_view checker);

}  // namespace checkers
