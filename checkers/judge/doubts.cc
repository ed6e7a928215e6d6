#include "checkers/judge/doubts.h"

#include <algorithm>

#include "checkers/base/names.h"
#include "checkers/common/exemptions.h"
#include "checkers/common/looks.h"
#include "checkers/common/members.h"
#include "checkers/common/missed_faults.h"
#include "checkers/durability/recovery.h"

namespace checkers {
namespace {

// Until its faults are over, a store need not converge. If its reads may be stale, so may the final ones. Nor need it
// recover, unless all that failed is a join or a leave: those are no faults, and a store must serve during them.
std::optional<Doubt> fault_in_force(const CheckerInput& input) {
  const std::vector<const Event*>& records = input.operations.faults();
  const auto fault = std::ranges::find_if(records, [](const Event* record) {
    return (record->f == "end" || record->f == "stop-partition") && !record->fields["error"].is_null();
  });
  const auto change = std::ranges::find_if(
      records, [&input](const Event* record) { return is_failed_change(input.history.test, *record); });
  if (fault == records.end() && change == records.end()) return std::nullopt;
  History history = input.history;
  history.test.convergence_limit = Nanos::max();
  for (Event& event : history.events) {
    if (!input.promises.guarantees.linearizable() && event.fields["final"].boolean()) event.fields.set("final", false);
  }
  if (fault == records.end()) {
    return Doubt{Unknown::kSetUp, std::move(history),
                 "data may still be moving between nodes, because " + describe_fault(**change).str() + " failed",
                 kAdviceForFailedChange, "recovery"};
  }
  std::erase_if(history.phases, [](const Phase& phase) { return phase.name == kRecoveryLimit; });
  std::erase_if(history.events,
                [](const Event& event) { return event.process == kNemesisProcess && event.f == kProbeRecord; });
  return Doubt{Unknown::kSetUp, std::move(history),
               "a fault could not be undone: " + describe_fault(**fault).str() + " failed",
               "fix the command that undoes the fault; its error is in the report"};
}

// True for a field such as "success": false, or an HTTP status that is an error.
bool tells_of_failure(const std::string& name, const Value& value) {
  const bool bad = value == Value(false) || (value.integer() >= 400 && value.integer() < 600);
  return bad && is_word_of(folded(name), kOutcomeFields);
}

// People record the outcome of an operation in fields that no checker reads.
std::optional<Doubt> failures_in_fields(const CheckerInput& input) {
  std::optional<Doubt> doubt;
  for (const Operation& operation : input.operations.all()) {
    if (!operation.ok()) continue;
    for (const Event* event : {operation.invocation, operation.completion}) {
      for (const auto& [name, value] : event->fields.map()) {
        if (!tells_of_failure(name, value)) continue;
        if (!doubt)
          doubt = Doubt{Unknown::kUnclearMeaning, input.history,
                        "the field \"" + name + "\" may mean that operations failed",
                        "record operations that failed as fail or info"};
        doubt->lenient->events[static_cast<size_t>(operation.completion - input.history.events.data())].type =
            EventType::kInfo;
      }
    }
  }
  return doubt;
}

}  // namespace

std::optional<Doubt> doubt_about_everything(const CheckerInput& input) {
  if (input.history.phase_time(kFailedMove)) {
    return Doubt{Unknown::kSetUp, std::nullopt, "the harness made a node's rename or link fail",
                 "keep the files that the store renames or links inside {data}; or set may_change = [\"/\"] in the "
                 "target file, and run without --sim and disk faults"};
  }
  // A server that outlives its kill keeps its successor from starting, and a power cut changes the files under it.
  if (const std::optional<MissedFault> missed = first_missed_fault(input.operations.faults()))
    return Doubt{Unknown::kSetUp, std::nullopt, missed->why, missed->advice};
  return std::nullopt;
}

std::optional<Doubt> doubt_about(const CheckerInput& input) {
  if (std::optional<Doubt> doubt = doubt_about_everything(input)) return doubt;
  return input.history.test.workload.empty() ? failures_in_fields(input) : fault_in_force(input);
}

}  // namespace checkers
