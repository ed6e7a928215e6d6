// The results of the checkers before they have a verdict. Only conclusion.cc makes a Judgement of them.
#pragma once

#include <algorithm>
#include <optional>
#include <vector>

#include "checkers/verdict.h"

namespace checkers {

struct Draft {
  DataType data_type;
  std::vector<Result> results;

  // The verdict that these results would give.
  Verdict overall() const {
    const auto any = [this](Verdict verdict) { return std::ranges::count(results, verdict, &Result::verdict) > 0; };
    if (any(Verdict::kInvalid)) return Verdict::kInvalid;
    // A run in which nothing was checked is unknown.
    if (any(Verdict::kUnknown) || !any(Verdict::kValid)) return Verdict::kUnknown;
    return Verdict::kValid;
  }
};

// These are judge() and judge_packed() without the last stage.
Draft run_checkers(const History& history, const CheckOptions& how);
std::optional<Draft> run_checkers(const PackedHistory& packed, const CheckOptions& how);

}  // namespace checkers
