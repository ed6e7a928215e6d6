// How `harness check` judges a run that was exported as EDN. Such an export may lack records that the run's
// history.jsonl has.
#pragma once

#include "checkers/verdict.h"
#include "harness/session/check_flags.h"

namespace harness {

struct JudgedHistory {
  checkers::Judgement judgement;
  checkers::History history;  // may be partial, but has every event that the user asked to see
};

// Decides whether an exported run is judged like the original run (the default) or like any Jepsen history. The latter
// is chosen if the user names a consistency model, or names only checkers that are meant for other tools' histories.
Export export_asked_for(const checkers::CheckOptions& how);

// Adjusts the checkers' results for an exported history that lacks some records, and adds a note for each change:
// - A checker whose input is missing is dropped.
// - The verdict invalid becomes unknown if it depends on run settings that are missing.
void allow_for_export(checkers::Lacks lacks, const checkers::CheckOptions& how, JudgedHistory& judged);

}  // namespace harness
