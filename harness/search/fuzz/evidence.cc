#include "harness/search/fuzz/evidence.h"

#include <algorithm>

namespace harness {

void GuaranteeEvidence::add_untested(const GuaranteeEvidence& other) {
  if (other.untested.empty()) return;
  if (untested.empty() || other.example() < example()) {
    promise = other.promise;
    why = other.why;
  }
  untested.add(other.untested);
}

std::vector<const checkers::Result*> results_that_count(const checkers::TestInfo& test,
                                                        const checkers::Judgement& judgement) {
  std::vector<const checkers::Result*> results;
  for (const checkers::Result& result : judgement.results) {
    if (result.verdict == checkers::Verdict::kUnknown && judgement.verdict == checkers::Verdict::kInvalid) continue;
    const auto is_its = [&](const checkers::Promise& row) { return row.checker == result.checker; };
    const auto promises = [&](const checkers::Promise& row) {
      return is_its(row) && row.status == checkers::Promise::Status::kPromised;
    };
    if (std::ranges::any_of(test.promises, promises) || std::ranges::none_of(test.promises, is_its))
      results.push_back(&result);
  }
  return results;
}

}  // namespace harness
