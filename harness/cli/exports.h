// How `harness check` judges a run that was exported as EDN. Such an export may lack records that the run's
// history.jsonl has.
#pragma once

#include "checkers/verdict.h"
#include "harness/session/check_flags.h"

namespace harness {

struct JudgedHistory {
  checkers::Judgement judgement;
  checkers::History history;  // at least the events that the flags ask to show
};

// Decides how an exported run is judged. Normally it is judged as the run itself was. If the user names a model, or
// names only checkers for foreign histories, it is judged like any history from Jepsen.
Export export_asked_for(const checkers::Judging& how);

// Withdraws the results that depend on records that the export lacks, and adds a note.
void allow_for_export(checkers::Lacks lacks, const checkers::Judging& how, JudgedHistory& judged);

}  // namespace harness
