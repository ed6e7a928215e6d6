#include "harness/cli/exports.h"

#include <fmt/format.h>

#include <algorithm>

#include "checkers/common/effects.h"
#include "checkers/common/looks.h"
#include "checkers/judge/checker.h"
#include "checkers/judge/overall.h"

namespace harness {
namespace {

using checkers::Verdict;

// Drops each checker that needs records which the exported history lacks, and adds a note that says so.
void leave_out_checkers(checkers::Lacks lacks, JudgedHistory& judged) {
  const auto leave_out = [&judged](std::string_view checker, std::string_view material) {
    const auto is_of_it = [checker](const auto& row) { return row.checker == checker; };
    std::erase_if(judged.judgement.results, is_of_it);
    std::erase_if(judged.history.test.promises, is_of_it);
    judged.history.notes.push_back(fmt::format(
        "{} was not checked: this exported file has no {}; check the run's history.jsonl instead", checker, material));
  };
  const bool reads_differ = std::ranges::any_of(judged.judgement.results, [](const checkers::Result& result) {
    return result.checker == "convergence" && result.verdict == Verdict::kInvalid;
  });
  if (judged.history.test.has("dump") && !reads_differ) leave_out("convergence", "dumps of replicas");
  if (lacks == checkers::Lacks::kRecords) leave_out("crashes", "records of node exits");
  judged.judgement.verdict = checkers::overall(judged.judgement.results);
}

// Returns true if the history's operations and faults are enough to tell that the store had to satisfy the property
// `data_type`. Returns false if that depends on other settings of the run.
bool is_surely_promised(const checkers::History& history, const std::string& data_type) {
  using checkers::Effect;
  bool linearizable = true, faults = false, data_at_risk = false;
  for (const checkers::Event& event : history.events) {
    if (event.process != checkers::kNemesisProcess) {
      linearizable = linearizable && event.fields["mode"].string() == "lin";
      continue;
    }
    const Effect effect = checkers::effect_of(event);
    faults = faults || !checkers::is_look(event.f);
    data_at_risk = data_at_risk || effect == Effect::kDown || effect == Effect::kDiskLost ||
                   effect == Effect::kRemoved || effect == Effect::kStorageLost;
  }
  if (data_type == "echo" || data_type == "unique-ids" || data_type == "bank") return true;
  if (data_type == "counter" || data_type == "set" || data_type == "queue")
    return linearizable ? !data_at_risk : !faults;
  return linearizable && !data_at_risk;
}

// Changes the verdict from invalid to unknown if the run's settings may have allowed the anomalies that were found. An
// exported history does not contain those settings.
void doubt_violations(JudgedHistory& judged) {
  checkers::Judgement& judgement = judged.judgement;
  if (judgement.verdict != Verdict::kInvalid || is_surely_promised(judged.history, judgement.data_type.name)) return;
  for (checkers::Result& result : judgement.results) {
    if (result.verdict == Verdict::kInvalid) result.verdict = Verdict::kUnknown;
  }
  judgement.verdict = Verdict::kUnknown;
  judged.history.notes.emplace_back(
      "this exported file lacks the run's settings, which may allow the anomalies found: put the run's test.edn next "
      "to it, or choose what to check with --model or --checker");
}

}  // namespace

Export export_asked_for(const checkers::CheckOptions& how) {
  const auto& table = checkers::table_of_checkers();
  const bool of_a_run = std::any_of(table.begin(), table.end(), [&how](const checkers::Checker& checker) {
    const bool named = std::find(how.only.begin(), how.only.end(), checker.info.name) != how.only.end();
    return named && checks_runs(checker);
  });
  return how.model.empty() && (how.only.empty() || of_a_run) ? Export::kAsRun : Export::kAsJepsens;
}

void allow_for_export(checkers::Lacks lacks, const checkers::CheckOptions& how, JudgedHistory& judged) {
  if (lacks == checkers::Lacks::kNothing || !how.only.empty()) return;
  if (lacks != checkers::Lacks::kSettings) {
    leave_out_checkers(lacks, judged);
  } else if (how.isolation.empty()) {
    doubt_violations(judged);
  }
}

}  // namespace harness
