#include "checkers/judge/advice.h"

#include <algorithm>

#include "checkers/durability/recovery.h"

namespace checkers {

std::string advice_for(const CheckerInput& input, const Result& result) {
  const std::vector<Operation>& all = input.operations.all();
  if (input.options.stopped()) return "run the check again without interrupting it";
  if (result.summary.find("would ignore the field") != std::string::npos)
    return "the history has a field that was not recognised: give its role with --field ROLE=NAME, where ROLE is key, "
           "input, output, expected, new or outcome, "
           "or leave it out with --ignore NAME";
  if (result.summary.find("must be written once") != std::string::npos)
    return "record a history in which no value is written to the same key twice";
  if (result.summary.starts_with("not checked") && !input.options.model.empty())
    return "choose another model, or describe these operations in your own with --model ./PROGRAM (docs/models.md)";
  if (result.summary.starts_with("not checked"))
    return "tell the harness the history's data type with --model, or choose another checker with --checker (see "
           "harness list checkers)";
  if (input.history.test.workload.empty())
    return std::string("record a history with successful writes and later reads") +
           (input.data_type.name.empty() ? ", or name its data type with --model" : "");
  if (input.history.phase_time(kCutShort)) return "run the test again and let it finish";
  if (input.history.lateness > kStarved) return kAdviceForBusyMachine;
  if (std::ranges::none_of(all, [](const Operation& each) { return each.ok() && !each.final(); })) {
    return all.empty()
               ? "raise --time-limit or --rate"
               : "no operation succeeded: look at the errors in the report, and at the logs in the run's nodes/ folder";
  }
  if (input.lost_disks.beyond(input.promises.spare_disks)) return LostDisks::kAdvice;
  return "too few operations could be checked: raise --time-limit or --rate, or give the store more time between "
         "faults with --nemesis-interval";
}

}  // namespace checkers
