// Wording about a run's verdict that the terminal output, the report and the JUnit files share.
#pragma once

#include <string>
#include <vector>

#include "checkers/verdict.h"

namespace harness {

// Returns the name to display for a checker. The checker `siblings` is displayed as `values` if the store keeps no
// siblings (concurrent versions), because it then only looks for values that nobody wrote.
// `quorum-reads` is displayed as `fresh-reads` for a store that declares its guarantees, and may have no quorums.
std::string shown_name(const std::string& checker, const checkers::TestInfo& test);

// Returns true if the checker found lost writes or resurrected items, but the settings of the run allow them.
bool has_allowed_loss(const checkers::Result& result);

// Describes the data loss that the settings allow, as in "23 acknowledged additions were lost, which last-write-wins
// allows". Returns "" if there was no such loss.
std::string allowed_losses(const checkers::Judgement& judgement, const checkers::TestInfo& test);

// Makes this sentence the example of the allowed anomalies of one kind. A checker can only guess which write was to
// blame, and the story of a run with change logs knows it.
void replace_example(checkers::Judgement& judgement, const std::string& anomaly, std::string sentence);

}  // namespace harness
