#include "checkers/judge/advice.h"

#include <fmt/format.h>

#include <algorithm>

#include "checkers/durability/recovery.h"
#include "checkers/formats/events/reading_flags.h"

namespace checkers {
namespace {

// A model sees a field that the completion has changed as "output_NAME" (linear/fields.h).
std::string name_in_file(const std::vector<Operation>& operations, const std::string& field) {
  constexpr std::string_view kPrefix = "output_";
  const auto has_it = [&field](const Operation& each) {
    return !each.invocation->fields[field].is_null() ||
           (each.completion != nullptr && !each.completion->fields[field].is_null());
  };
  return field.starts_with(kPrefix) && std::ranges::none_of(operations, has_it) ? field.substr(kPrefix.size()) : field;
}

}  // namespace

void add_advice(const CheckerInput& input, Result& result) {
  using enum Unknown;
  if (result.verdict != Verdict::kUnknown) return result.advice.clear();
  if (!result.advice.empty()) return;
  const std::vector<Operation>& all = input.operations.all();
  if (input.options.stopped()) return result.withdraw(kInterrupted, "run the check again without interrupting it");
  if (result.obstacle.kind == kUnreadField)
    return result.doubt(fmt::format(
        "pass {} if that field does not matter, or give it a role with --field ROLE=NAME, where ROLE is key, input, "
        "output, expected, new or outcome",
        as_typed({{"ignore", name_in_file(all, result.obstacle.field)}})));
  if (result.obstacle.kind == kRepeatedValue)
    return result.doubt("record a history in which no value is written to the same key twice");
  if (result.refused && !input.options.model.empty())
    return result.doubt(
        "choose another model, or describe these operations in your own with --model ./PROGRAM "
        "(docs/guides/models.md)");
  if (result.refused || result.obstacle.kind == kOtherData)
    return result.doubt(
        "tell the harness the history's data type with --model, or choose another checker with --checker (see harness "
        "list checkers)");
  if (input.history.test.workload.empty())
    return result.doubt(std::string("record a history with successful writes and later reads") +
                        (input.data_type.name.empty() ? ", or name its data type with --model" : ""));
  if (input.history.phase_time(kCutShort)) return result.doubt(kInterrupted, "run the test again and let it finish");
  if (input.history.lateness > kStarved) return result.doubt(kBusyMachine, kAdviceForBusyMachine);
  if (all.empty()) return result.doubt("raise --time-limit or --rate");
  if (std::ranges::none_of(all, [](const Operation& each) { return each.ok() && !each.final(); }))
    return result.doubt(
        "no operation succeeded: look at the errors in the report, and at the logs in the run's nodes/ folder");
  if (input.lost_disks.beyond(input.promises.spare_disks)) return result.doubt(kLostDisks, advice_for_lost_data(input));
  result.doubt(
      "too few operations could be checked: raise --time-limit or --rate, or give the store more time between faults "
      "with --nemesis-interval");
}

}  // namespace checkers
