// Combines the verdicts of several checkers into one.
#pragma once

#include <algorithm>
#include <vector>

#include "checkers/verdict.h"

namespace checkers {

inline Verdict overall(const std::vector<Result>& results) {
  const auto any = [&](Verdict verdict) {
    return std::any_of(results.begin(), results.end(), [&](const Result& result) { return result.verdict == verdict; });
  };
  if (any(Verdict::kInvalid)) return Verdict::kInvalid;
  // A run in which nothing was judged is unknown.
  if (any(Verdict::kUnknown) || !any(Verdict::kValid)) return Verdict::kUnknown;
  return Verdict::kValid;
}

}  // namespace checkers
