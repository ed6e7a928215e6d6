#include "harness/report/findings.h"

#include <algorithm>
#include <string_view>
#include <tuple>

namespace harness {
namespace {

using checkers::Result;
using checkers::Witness;

// Lower leads. A failed process may explain all the rest. A lost write needs no theory, and an order of operations
// needs some. An outage usually follows from something else, and what only figures or the built-in node's internal
// checks show is furthest from what clients saw.
int rank_of(const Result& result) {
  using checkers::Anomaly;
  using enum checkers::Family;
  if (result.witnesses.empty()) return 9;
  const Witness& witness = result.witnesses.front();
  const Anomaly kind = witness.kind();
  const checkers::Family family = witness.family();
  if (result.checker == "crashes")  // only the failure of a process has a signature
    return kind == Anomaly::kCrash || kind == Anomaly::kEndlessLoop || !witness.signature.empty() ? 0 : 8;
  if (family == kNodeFailure) return 5;
  if (witness.events.empty() && kind != Anomaly::kBrokenRule) return 7;
  for (const std::string_view outage : {"availability", "recovery", "convergence", "holders"}) {
    if (result.checker == outage) return 6;
  }
  if (family == kLoss || kind == Anomaly::kDeletedValue) return 1;
  if (family == kStaleness || family == kFailedWrite || family == kRevival || family == kRepetition ||
      kind == Anomaly::kStaleReplica)
    return 2;
  return kind == Anomaly::kNoOrder || !witness.cycle.empty() ? 4 : 3;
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

std::vector<const Result*> ranked_results(const checkers::Judgement& judgement, std::string_view first) {
  std::vector<const Result*> results;
  for (const Result& result : judgement.results) {
    if (!result.witnesses.empty() || result.verdict == checkers::Verdict::kInvalid) results.push_back(&result);
  }
  std::ranges::stable_sort(results, {}, [first](const Result* each) {
    return std::tuple(each->verdict != checkers::Verdict::kInvalid, each->checker != first, rank_of(*each));
  });
  return results;
}

std::vector<Finding> findings_of(const checkers::Judgement& judgement, std::string_view first) {
  std::vector<Finding> findings;
  for (const Result* result : ranked_results(judgement, first)) {
    if (result->witnesses.empty()) continue;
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
