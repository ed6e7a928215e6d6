// A run that was exported as EDN may lack records that the run's history.jsonl has.
#pragma once

#include "checkers/formats/jepsen/exported_run.h"
#include "checkers/judge/draft.h"

namespace checkers {

// Adjusts the checkers' results for an exported history that lacks some records, and adds a note for each change:
// - A checker whose input is missing is dropped, and so is its promise.
// - A violation becomes unknown if it depends on run settings that are missing.
void allow_for_export(Lacks lacks, const CheckOptions& how, History& history, Draft& draft);

}  // namespace checkers
