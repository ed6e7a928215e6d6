#include "checkers/judge/conclusion.h"

#include <fmt/format.h>

#include <utility>

#include "checkers/durability/recovery.h"
#include "checkers/input.h"
#include "checkers/judge/draft.h"
#include "checkers/judge/exports.h"
#include "checkers/judge/first_values.h"
#include "checkers/judge/other_readings.h"

namespace checkers {
namespace {

void add_obstacle(Draft& draft, Unknown kind, std::string why, std::string advice) {
  Result& result = draft.results.emplace_back(result_of(kCompletionResult, "the run and its check are complete"));
  result.summary = std::move(why);
  result.doubt(kind, std::move(advice));
}

void allow_for_lost_host(Draft& draft) {
  for (Result& result : draft.results) {
    if (result.verdict != Verdict::kInvalid) continue;
    result.withdraw(Unknown::kSetUp, "");
    result.summary += "; but the lost host may explain this";
  }
  add_obstacle(draft, Unknown::kSetUp, "the harness lost contact with a host or a helper process",
               "find out why it was lost, and run the test again");
}

// What did not happen, or was not checked, might have shown a violation.
void demand_completion(const History& history, const CheckOptions& how, Draft& draft) {
  if (history.phase_time(kLostHost)) allow_for_lost_host(draft);
  if (draft.overall() != Verdict::kValid) return;
  if (history.phase_time(kCutShort) || history.phase_time(kStoppedEarly)) {
    add_obstacle(draft, Unknown::kInterrupted, "the run ended early", "run the test again and let it finish");
  } else if (how.stopped()) {
    add_obstacle(draft, Unknown::kInterrupted, "the check was interrupted",
                 "run the check again without interrupting it");
  }
}

// The line that was cut off may be the read that shows a loss. It may also be the write that explains a read, unless
// the harness has recorded the history: other files need not be in order of time.
void allow_for_cut_line(int64_t line, const History& history, Draft& draft) {
  if (line == 0 || (draft.overall() == Verdict::kInvalid && !history.test.workload.empty())) return;
  for (Result& result : draft.results) {
    if (result.verdict != Verdict::kInvalid) continue;
    result.withdraw(Unknown::kInterrupted, "");
    result.summary += "; but the missing end of the file may explain this";
  }
  add_obstacle(
      draft, Unknown::kInterrupted, fmt::format("the file seems to be cut off in line {}", line),
      fmt::format("get the whole file; or end line {} with a line break if it is complete, or delete it to check "
                  "only the lines before it",
                  line));
}

Judgement conclude(const History& history, const CheckOptions& how, Draft draft) {
  demand_completion(history, how, draft);
  Judgement judgement;
  judgement.verdict = draft.overall();
  judgement.results = std::move(draft.results);
  judgement.data_type = std::move(draft.data_type);
  judgement.nemeses_left_out = history.test.nemeses_left_out;
  return judgement;
}

std::vector<int64_t> events_of_witnesses(const Draft& draft) {
  std::vector<int64_t> events;
  for (const Result& result : draft.results) {
    for (const Witness& witness : result.witnesses)
      events.insert(events.end(), witness.events.begin(), witness.events.end());
  }
  return events;
}

}  // namespace

Judgement judge(const History& history, const CheckOptions& how) {
  return conclude(history, how, run_checkers(history, how));
}

std::optional<Judgement> judge_packed(const PackedHistory& packed, const CheckOptions& how) {
  std::optional<Draft> draft = run_checkers(packed, how);
  if (!draft) return std::nullopt;
  return conclude(packed.rest, how, std::move(*draft));
}

JudgedHistory judge_file(PackedHistory packed, const HistoryOrigin& origin, const CheckOptions& how, Keep keep) {
  const bool may_stay_packed = keep != Keep::kAll && origin.lacks == Lacks::kNothing;
  std::optional<Draft> draft = may_stay_packed ? run_checkers(packed, how) : std::nullopt;
  const bool has_events = !origin.rows.table;
  if (draft && has_events && may_stumble_over_fields(*draft)) draft.reset();
  History history;
  if (draft) {
    confirm_reading(origin.rows, origin.how, how, *draft);
    history = extract(packed, keep == Keep::kWitnesses ? events_of_witnesses(*draft) : std::vector<int64_t>());
    confirm_first_values(std::move(packed), origin.rows.given, how, *draft);
  } else {
    history = unpack(std::move(packed));
    draft = run_checkers(history, how);
    if (has_events) ignore_fields_of_completions(history, how, *draft);
    allow_for_export(origin.lacks, how, history, *draft);
    confirm_reading(origin.rows, origin.how, how, *draft);
    confirm_first_values(history, origin.rows.given, how, *draft);
  }
  allow_for_cut_line(origin.rows.broken_off, history, *draft);
  Judgement judgement = conclude(history, how, std::move(*draft));
  return {std::move(judgement), std::move(history)};
}

}  // namespace checkers
