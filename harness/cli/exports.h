// How `harness check` judges a run that was exported as EDN, and may lack some of what its history.jsonl has.
#pragma once

#include "checkers/verdict.h"
#include "harness/session/check_flags.h"

namespace harness {

struct JudgedHistory {
  checkers::Judgement judgement;
  checkers::History history;  // at least what the flags want to be shown
};

// Whoever names a model of keys, or only checkers that no run has, asks what Knossos or Jepsen would say of an export.
Export export_asked_for(const checkers::Judging& how);

// Takes back what cannot be said without what the export lacks, and adds a note on it.
void allow_for_export(checkers::Lacks lacks, const checkers::Judging& how, JudgedHistory& judged);

}  // namespace harness
