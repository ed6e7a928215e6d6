#include "checkers/judge/advice.h"

#include <algorithm>

#include "checkers/durability/recovery.h"

namespace checkers {

std::string advice_for(const CheckerInput& input, const Result& result) {
  const std::vector<Operation>& all = input.operations.all();
  if (input.options.stopped()) return "let the check run to its end";
  if (result.summary.starts_with("not judged") || result.summary.starts_with("not looked at"))
    return "name the kind of data with --model, or another checker with --checker (harness list checkers)";
  if (input.history.test.workload.empty())
    return "record a history in which reads follow acknowledged writes, or name its kind with --model or --checker";
  if (input.history.phase_time(kCutShort)) return "let the run reach its end";
  if (input.history.lateness > kStarved) return kAdviceForBusyMachine;
  if (std::ranges::none_of(all, [](const Operation& each) { return each.ok() && !each.final(); })) {
    return all.empty() ? "raise --time-limit or --rate"
                       : "no operation succeeded: see their errors in the report, and the logs in the folder nodes";
  }
  if (input.lost_disks.beyond(input.promises.spare_disks)) return LostDisks::kAdvice;
  return "raise --time-limit or --rate, or leave the store more time between faults with --nemesis-interval";
}

}  // namespace checkers
