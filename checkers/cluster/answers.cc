// The checker `answers`. An answer that fits no value cannot reach the checker of its data type, so it is judged here.
#include <fmt/format.h>

#include <algorithm>

#include "checkers/cluster/checks.h"
#include "checkers/explain.h"
#include "checkers/input.h"

namespace checkers {

bool has_odd_answers(const CheckerInput& input) {
  if (!input.promises.store.is_external()) return false;
  return std::any_of(input.history.events.begin(), input.history.events.end(), [](const Event& event) {
    return !event.fields["malformed"].is_null() || !event.fields["stray"].is_null() ||
           !event.fields["unjudged"].is_null() || !event.fields["doubt"].is_null();
  });
}

Result check_answers(const CheckerInput& input) {
  Result result =
      result_of("answers", "every successful response is well-formed and has the type that the request expects");
  Findings findings;
  int64_t answers = 0, strays = 0;
  std::string first_stray;
  const Operations operations(input.history, input.options, Operations::Part::kAll);
  ProgressMeter progress(input.options, "answers", operations.all().size());
  for (const Operation& operation : operations.all()) {
    if (!progress.advance()) break;
    const Value &malformed = operation.field("malformed"), &stray = operation.field("stray");
    if (!stray.is_null() && ++strays == 1) first_stray = excerpt(to_json(stray));
    answers += operation.ok() || !malformed.is_null();
    if (malformed.is_null()) continue;
    findings.add([&] {
      return prove(Anomaly::kMalformedAnswer, {{&operation, mention(operation)}},
                   Text("Its response could not be interpreted ({}).", excerpt(operation.field("error").string())));
    });
  }
  for (const Event* probe : input.operations.faults()) {
    if (probe->fields["malformed"].is_null()) continue;
    ++answers;
    findings.add([&] {
      return prove(Anomaly::kMalformedAnswer, {},
                   Text("The response to the write after the final reads is malformed: {}.",
                        excerpt(probe->fields["error"].string())),
                   {.events = {probe->index}});
    });
  }
  result.evidence = {{"answers", answers}};
  result.summary = fmt::format("{} of {} are malformed", findings.count(), count(answers, "answer"));
  findings.move_into(result);
  // Answers of the right kind may still be wrong, so they make no run valid.
  result.conclude({"answers", answers}, false);
  result.leave_out(Gap::kStrayLines, strays, first_stray);
  for (const Event* record : input.operations.faults()) {
    for (const auto& [what, times] : record->fields["unjudged"].map()) result.leave_out(what, times.integer());
    if (!record->fields["doubt"].is_string()) continue;
    result.summary += "; " + record->fields["doubt"].string();
    result.doubt(Unknown::kOtherData,
                 "make the node answer each request with the type and the fields that its workload defines");
  }
  return result;
}

}  // namespace checkers
