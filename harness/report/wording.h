// What the terminal, the report and JUnit files all say about a judgement, beyond the checkers' own words.
#pragma once

#include <string>
#include <vector>

#include "checkers/verdict.h"

namespace harness {

// The name under which a checker is shown. For a store without siblings the checker `siblings` only looks for values
// that nobody wrote, and is shown as `values`.
std::string shown_name(const std::string& checker, const checkers::TestInfo& test);

// Did the checker count data that was lost or that came back, in a way that the settings of the run allow?
bool has_allowed_loss(const checkers::Result& result);

// "23 acknowledged additions were lost, which last-write-wins allows". Empty if no result has an allowed loss.
std::string allowed_losses(const checkers::Judgement& judgement, const checkers::TestInfo& test);

}  // namespace harness
