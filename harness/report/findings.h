// Orders the checkers' results for a reader: the plainest violation first, and beneath it the checkers that saw the
// same thing. The terminal, the report, `harness story` and searches share this order.
#pragma once

#include <string_view>
#include <vector>

#include "checkers/verdict.h"

namespace harness {

// The results that are invalid or have witnesses. Violations come first, and among them that of the checker `first`.
std::vector<const checkers::Result*> ranked_results(const checkers::Judgement& judgement, std::string_view first = {});

struct Finding {
  const checkers::Result* lead = nullptr;
  // Results with the same verdict that have a witness about an operation or a key of one of the lead's witnesses.
  std::vector<const checkers::Result*> others;
};

// In the order of ranked_results(). Each result that has witnesses is in exactly one finding.
std::vector<Finding> findings_of(const checkers::Judgement& judgement, std::string_view first = {});

}  // namespace harness
