// Orders the checkers' results for a reader: the plainest violation first, and beneath it the checkers that saw the
// same thing. The terminal, the report and `harness story` share this order.
#pragma once

#include <string>
#include <vector>

#include "checkers/verdict.h"

namespace harness {

struct Finding {
  const checkers::Result* lead = nullptr;
  // Results with the same verdict that have a witness about an operation or a key of one of the lead's witnesses.
  std::vector<const checkers::Result*> others;
};

// Each result that has witnesses is in exactly one finding. Violations come before results that are not invalid.
std::vector<Finding> findings_of(const checkers::Judgement& judgement);

}  // namespace harness
