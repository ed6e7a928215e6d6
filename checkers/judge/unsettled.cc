#include "checkers/judge/unsettled.h"

#include <algorithm>
#include <map>
#include <set>

namespace checkers {
namespace {

bool has_fault_in_force(const CheckerInput& input) {
  const std::vector<const Event*>& faults = input.operations.faults();
  return std::any_of(faults.begin(), faults.end(), [](const Event* fault) {
    return (fault->f == "end" || fault->f == "stop-partition") && !fault->fields["error"].is_null();
  });
}

// The invocations of the final reads that may be stale, because their node had refused the key shortly before.
std::set<int64_t> unsettled_reads(const CheckerInput& input) {
  std::set<int64_t> reads;
  if (!input.history.test.guarantees || !input.terms.black_box || input.terms.strict) return reads;
  std::map<std::pair<std::string, std::string>, Nanos> refused;
  for (const Operation& read : input.operations.all()) {
    if (!read.final()) continue;
    const std::pair place(read.node(), read.key() + to_json(read.argument()));
    if (!read.ok()) {
      refused[place] = read.end();
    } else if (refused.contains(place) && read.start() < refused[place] + input.history.test.convergence_limit) {
      reads.insert(read.invoked);
    }
  }
  return reads;
}

}  // namespace

void doubt_the_end(const CheckerInput& input, std::vector<Result>& results) {
  if (input.history.test.workload.empty()) return;
  const std::set<std::string_view> of_the_end = {"recovery", "convergence", "durability", "cart",
                                                 "set",      "counter",     "log",        "total-queue"};
  for (Result& result : results) {
    if (result.verdict != Verdict::kInvalid || !of_the_end.contains(result.checker)) continue;
    const auto is_unsettled = [reads = unsettled_reads(input)](const Witness& witness) {
      return std::any_of(witness.events.begin(), witness.events.end(),
                         [&reads](int64_t event) { return reads.contains(event); });
    };
    const bool in_force = has_fault_in_force(input);
    if (!in_force && !std::all_of(result.witnesses.begin(), result.witnesses.end(), is_unsettled)) continue;
    result.verdict = Verdict::kUnknown;
    result.violations = 0;
    result.summary += in_force ? "; but a fault could not be ended"
                               : "; but these keys had only just come back: raise settle_seconds";
  }
}

}  // namespace checkers
