#include "checkers/judge/exports.h"

#include <fmt/format.h>

#include <algorithm>

#include "checkers/common/effects.h"
#include "checkers/common/looks.h"
#include "checkers/semantics/kind_rules.h"

namespace checkers {
namespace {

// Drops each checker that needs records which the exported history lacks, and adds a note that says so.
void leave_out_checkers(Lacks lacks, History& history, Draft& draft) {
  const auto leave_out = [&](std::string_view checker, std::string_view material) {
    const auto is_of_it = [checker](const auto& row) { return row.checker == checker; };
    std::erase_if(draft.results, is_of_it);
    std::erase_if(history.test.promises, is_of_it);
    history.notes.push_back(fmt::format(
        "{} was not checked: this exported file has no {}; check the run's history.jsonl instead", checker, material));
  };
  const bool reads_differ = std::ranges::any_of(draft.results, [](const Result& result) {
    return result.checker == "convergence" && result.verdict == Verdict::kInvalid;
  });
  if (history.test.has("dump") && !reads_differ) leave_out("convergence", "dumps of replicas");
  if (lacks == Lacks::kRecords) leave_out("crashes", "records of node exits");
}

// Returns true if the history's operations and faults are enough to tell that the store had to satisfy the property
// `data_type`. Returns false if that depends on other settings of the run.
bool is_surely_promised(const History& history, const std::string& data_type) {
  bool linearizable = true, faults = false, data_at_risk = false;
  for (const Event& event : history.events) {
    if (event.process != kNemesisProcess) {
      linearizable = linearizable && event.fields["mode"].string() == "lin";
      continue;
    }
    const Effect effect = effect_of(event);
    faults = faults || !is_look(event.f);
    data_at_risk = data_at_risk || effect == Effect::kDown || effect == Effect::kDiskLost ||
                   effect == Effect::kRemoved || effect == Effect::kStorageLost;
  }
  const ImportedModel* model = find_model(data_type);
  const Holds holds = model != nullptr ? model->holds : Holds::kIfLinearizable;
  if (holds == Holds::kAlways) return true;
  if (holds == Holds::kWithoutFaults && !linearizable) return !faults;
  return linearizable && !data_at_risk;
}

// Changes the verdict from invalid to unknown if the run's settings may have allowed the anomalies that were found. An
// exported history does not contain those settings.
void doubt_violations(History& history, Draft& draft) {
  if (draft.overall() != Verdict::kInvalid || is_surely_promised(history, draft.data_type.name)) return;
  for (Result& result : draft.results) {
    if (result.verdict == Verdict::kInvalid) result.verdict = Verdict::kUnknown;
  }
  history.notes.emplace_back(
      "this exported file lacks the run's settings, which may allow the anomalies found: put the run's test.edn next "
      "to it, or choose what to check with --model or --checker");
}

}  // namespace

void allow_for_export(Lacks lacks, const CheckOptions& how, History& history, Draft& draft) {
  if (lacks == Lacks::kNothing || !how.only.empty()) return;
  if (lacks != Lacks::kSettings) {
    leave_out_checkers(lacks, history, draft);
  } else if (how.isolation.empty()) {
    doubt_violations(history, draft);
  }
}

}  // namespace checkers
