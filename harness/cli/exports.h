// How `harness check` judges a run that was exported as EDN, and may lack some of what its history.jsonl has.
#pragma once

#include "checkers/verdict.h"
#include "harness/session/check_flags.h"

namespace harness {

struct JudgedHistory {
  checkers::Judgement judgement;
  checkers::History history;  // at least the events that the flags ask to show
};

// An export is judged as its run was, unless the user names a model, or only checkers for foreign histories. Then it is
// judged like any history of Jepsen's.
Export export_asked_for(const checkers::Judging& how);

// Withdraws the results that depend on records that the export lacks, and adds a note.
void allow_for_export(checkers::Lacks lacks, const checkers::Judging& how, JudgedHistory& judged);

}  // namespace harness
