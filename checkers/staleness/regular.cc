// The checkers `regular` and `safe`, for Lamport's regular and safe registers. Both require that no read misses a write
// that was acknowledged before the read began. `safe` skips the reads that are concurrent with a write.
#include <fmt/format.h>

#include <algorithm>

#include "checkers/common/seen_too_early.h"
#include "checkers/explain.h"
#include "checkers/staleness/checks.h"
#include "checkers/staleness/register_reads.h"

namespace checkers {
namespace {

using Shows = ReadFacts::Shows;

Witness witness_of(const ReadFacts& facts) {
  const Operation& read = *facts.read;
  if (facts.shows == Shows::kUnwritten) {
    return prove(Anomaly::kValueFromNowhere, {&read}, "Nobody wrote that value.");
  }
  if (facts.shows == Shows::kFailed) {
    return prove(Anomaly::kFailedWriteSeen, {facts.shown, &read},
                 "{A} failed, and nobody else wrote its value before {B} returned.");
  }
  if (facts.shows == Shows::kFuture) return seen_too_early(Anomaly::kValueFromFuture, read, "a value", *facts.shown);
  const Operation& missed = *facts.missed;
  if (facts.shown == nullptr) {
    return prove(Anomaly::kStaleRead, {&missed, &read},
                 "Then {A} returned before {B} began; yet {B} shows what was there before any write.");
  }
  const Operation& shown = *facts.shown;
  return prove(Anomaly::kStaleRead, {&shown, &missed, &read},
               Text("{B} came after {A} and before {C}, because {} and {}; yet {C} shows the value of {A}, which "
                    "nobody wrote later.",
                    precedes("{A}", shown, "{B}", missed), precedes("{B}", missed, "{C}", read)));
}

Result check_reads(const CheckerInput& input, std::string name, std::string promise, bool only_alone) {
  Result result = result_of(std::move(name), std::move(promise));
  const ObservedReads reads = look_at_reads(input);
  if (!reads.refused.empty()) return result.refuse({Unknown::kOtherData, reads.refused});
  int64_t judged = 0;
  // True if some read returned a value that was never written, not yet written, or written only by a failed write.
  bool unwritten = false;
  Findings findings;
  for (const ReadFacts& facts : reads.reads) {
    if (only_alone && !facts.alone) continue;
    ++judged;
    unwritten = unwritten || (facts.shows != Shows::kRegular && facts.shows != Shows::kStale);
    if (facts.shows != Shows::kRegular) findings.add([&] { return witness_of(facts); });
  }
  result.evidence = {{"reads judged", judged},
                     {"reads that a write ran beside",
                      static_cast<int64_t>(std::count_if(reads.reads.begin(), reads.reads.end(),
                                                         [](const ReadFacts& facts) { return !facts.alone; }))}};
  result.conclude({"reads that could have missed a write", reads.written ? judged : 0});
  result.summary = judged == 0 ? "there are no reads to check"
                               : fmt::format("{} checked, {} wrong", count(judged, "read"), findings.count());
  if (!reads.written) result.summary += "; there was no write that they could have missed";
  if (unwritten && !input.options.initial && input.history.test.workload.empty())
    result.summary += "; if keys had an initial value, pass it with --initial";
  findings.move_into(result);
  return result;
}

}  // namespace

Result check_regular(const CheckerInput& input) {
  return check_reads(input, "regular",
                     "a read shows the last write that completed before it began, or a concurrent write", false);
}

Result check_safe(const CheckerInput& input) {
  return check_reads(input, "safe", "a read that is concurrent with no write shows the last write before it", true);
}

}  // namespace checkers
