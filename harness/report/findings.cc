#include "harness/report/findings.h"

#include <algorithm>
#include <string_view>
#include <utility>

namespace harness {
namespace {

using checkers::Result;
using checkers::Witness;

// How much a reader must know to understand a result; lower is plainer. A lost write needs no theory, an order of
// operations needs some, and what only the replicas or the figures show is furthest from what clients saw.
int difficulty_of(const Result& result) {
  const Witness& witness = result.witnesses.front();
  using enum checkers::Family;
  const checkers::Family family = witness.family();
  if (witness.kind() == checkers::Anomaly::kCrash) return 0;  // it may explain all the rest
  if (witness.events.empty()) return 6;
  if (result.checker == "convergence" || result.checker == "holders" || result.checker == "recovery") return 5;
  if (family == kLoss || witness.kind() == checkers::Anomaly::kDeletedValue) return 1;
  if (family == kStaleness || family == kFailedWrite || family == kRevival || family == kRepetition ||
      witness.kind() == checkers::Anomaly::kStaleReplica)
    return 2;
  return witness.kind() == checkers::Anomaly::kNoOrder || !witness.cycle.empty() ? 4 : 3;
}

bool overlap(const Result& a, const Result& b) {
  for (const Witness& one : a.witnesses) {
    for (const Witness& other : b.witnesses) {
      if (!one.key.empty() && one.key == other.key) return true;
      if (std::ranges::find_first_of(one.events, other.events) != one.events.end()) return true;
    }
  }
  return false;
}

}  // namespace

std::vector<Finding> findings_of(const checkers::Judgement& judgement) {
  std::vector<const Result*> results;
  for (const Result& result : judgement.results) {
    if (!result.witnesses.empty()) results.push_back(&result);
  }
  std::ranges::stable_sort(results, {}, [](const Result* each) {
    return std::pair(each->verdict != checkers::Verdict::kInvalid, difficulty_of(*each));
  });
  std::vector<Finding> findings;
  for (const Result* result : results) {
    const auto same = std::ranges::find_if(findings, [result](const Finding& each) {
      return each.lead->verdict == result->verdict && overlap(*each.lead, *result);
    });
    if (same == findings.end()) {
      findings.push_back({result, {}});
    } else {
      same->others.push_back(result);
    }
  }
  return findings;
}

}  // namespace harness
