// Selects the checkers that fit a history, and runs them. conclusion.cc makes the verdict.
#include <algorithm>
#include <utility>

#include "checkers/explain.h"
#include "checkers/findings/stored.h"
#include "checkers/judge/advice.h"
#include "checkers/judge/checker.h"
#include "checkers/judge/coverage.h"
#include "checkers/judge/doubts.h"
#include "checkers/judge/draft.h"
#include "checkers/judge/rules.h"
#include "checkers/judge/shapes.h"
#include "checkers/semantics/kind_rules.h"

namespace checkers {
namespace {

template <typename List, typename Item>
bool contains(const List& list, const Item& item) {
  return std::find(list.begin(), list.end(), item) != list.end();
}

bool wanted(const Checker& checker, const CheckerInput& input) {
  if (!input.options.only.empty()) return contains(input.options.only, checker.info.name);
  if (is_left_out(input.history.test, checker.info.name)) return false;
  if (checker.only_by_name || (checker.has_material != nullptr && !checker.has_material(input))) return false;
  if (checker.scope == Checker::Scope::kEveryHistory) return true;
  if (input.history.test.workload.empty()) {
    const ImportedModel* model = find_model(input.data_type.name);
    return model != nullptr && contains(model->checkers, checker.info.name);
  }
  if (checker.only_linearizable && !input.promises.guarantees.linearizable()) return false;
  return checker.scope == Checker::Scope::kEveryRun ||
         contains(rules_of(input.data_type.kind).checkers, checker.info.name);
}

Obstacle obstacle_of(const Misfit& misfit) {
  return {misfit.field.empty() ? Unknown::kOtherData : Unknown::kUnreadField, misfit.why, misfit.field};
}

Result not_checked(const Checker& checker, Obstacle obstacle, std::string advice) {
  Result result = result_of(std::string(checker.info.name), std::string(checker.info.promise));
  result.refuse(std::move(obstacle)).advice = std::move(advice);
  return result;
}

void note_unread(const Misfit& misfit, Result& result) {
  if (result.verdict != Verdict::kValid) return;
  result.doubt(misfit.advice);
  result.summary += "; but " + misfit.why.str();
  result.obstacle = obstacle_of(misfit);
}

// Such a run ended with an error and no verdict. Its nodes may have exited for a full disk or a port that was in use.
bool never_started(const CheckerInput& input) {
  return !input.history.test.promises.empty() && input.history.events.empty() && !input.history.phase_time("end");
}

// Marks the result of a checker that was interrupted. The violations found so far still count, but the result cannot be
// valid.
void cut_short(Result& result) {
  if (result.verdict == Verdict::kValid) result.doubt(Unknown::kInterrupted);
  result.summary += "; the check was interrupted and may be incomplete";
}

// True if lost disks could excuse a loss, although the store has not said how many of them it survives.
bool has_undeclared_excuse(const CheckerInput& input) {
  return !input.promises.guarantees.survives_lost_disks && input.lost_disks.beyond(input.promises.spare_disks);
}

// An excuse that the store has not declared cannot make it valid. But no store keeps what all its copies have lost, so
// what only that excuse explains is unknown.
Result check_without_excuse(const Checker& checker, const CheckerInput& input, const CheckerInput& unexcused) {
  Result excused = checker.check(input);
  if (excused.verdict == Verdict::kInvalid) return excused;
  Result result = checker.check(unexcused);
  if (result.verdict != Verdict::kInvalid) return result;
  result.leave_out(Gap::kAnomaliesAfterWipe, result.violations, result.checker);
  result.summary += "; lost disks may explain this, but the target file does not set survives_lost_disks";
  result.withdraw(Unknown::kLostDisks,
                  "set survives_lost_disks in the target file to the number of lost disks that the store tolerates (0 "
                  "or more); too low a number also hides real bugs");
  return result;
}

// Keeps only those violations of `result` that are certain (doubts.h). A checker that sweeps may have no history to
// read again, and needs none: it knows no final reads, and refuses fields that it would ignore.
void confirm(const Checker& checker, const CheckerInput& input, Result& result) {
  if (result.verdict != Verdict::kInvalid) return;
  const std::optional<Doubt> doubt = checker.sweeps ? doubt_about_everything(input) : doubt_about(input);
  if (!doubt || doubt->spares == checker.info.name) return;
  if (Result certain = doubt->lenient ? checker.check(CheckerInput(*doubt->lenient, input.options)) : Result();
      certain.verdict == Verdict::kInvalid) {
    result = std::move(certain);
    return;
  }
  result.withdraw(doubt->kind, doubt->advice);
  result.summary += "; but " + doubt->why;
}

// Checkers leave out what lost disks can have taken. This names the disks, for the first such write.
void name_lost_disks(const CheckerInput& input, Result& result) {
  const auto left_out = std::ranges::find(result.gaps, Gap::kWipedWrites, &Untested::gap);
  if (left_out == result.gaps.end()) return;
  const std::vector<Operation>& all = input.operations.all();
  const auto write = std::ranges::find_if(all, [&input](const Operation& each) {
    return each.ok() && !each.is(Op::kRead) && input.lost_disks.excuse(each, Nanos::max());
  });
  if (write == all.end()) return;
  const Guarantees& declared = input.promises.guarantees;
  const bool disks_suffice = input.lost_disks.excuse_difference(*write, Nanos::max());
  const Text why("after the {} operation at {} was stored, {} {}", write->f(), moment(write->invoked),
                 declared.survives_power_loss ? "faults wiped the data of more nodes than the store tolerates:"
                 : disks_suffice              ? "faults may have taken data from more nodes than the store tolerates:"
                 : declared.may_lose          ? "may_lose_seconds allows its loss in the crash of"
                                              : "survives_power_loss = false allows its loss in the crash of",
                 input.lost_disks.describe(*write));
  result.exemptions.push_back({left_out->count, 0, prove(Anomaly::kUncheckedWrite, {}, why, {.also = {&*write}})});
}

// A user's checker may supply words alone.
void complete(Result& result) {
  for (Witness& witness : result.witnesses) witness = with_proof(std::move(witness));
  for (size_t i = result.gaps.size(); i < result.left_out.size(); ++i)
    result.gaps.push_back({Gap::kOther, result.left_out[i].what, result.left_out[i].count});
}

Result run_checker(const Checker& checker, const CheckerInput& input, const std::optional<CheckerInput>& unexcused) {
  if (input.options.stopped())
    return not_checked(checker, {Unknown::kInterrupted, "the harness was interrupted before this checker started"}, "");
  if (never_started(input))
    return not_checked(checker, {Unknown::kSetUp, "the run never started its workload"},
                       "fix the error that the run printed, and run the test again");
  const std::optional<Misfit> misfit = find_misfit(checker.info.name, input);
  if (misfit && !misfit->only_unread) return not_checked(checker, obstacle_of(*misfit), misfit->advice);
  Result result = unexcused ? check_without_excuse(checker, input, *unexcused) : checker.check(input);
  confirm(checker, input, result);
  name_lost_disks(input, result);
  if (misfit) note_unread(*misfit, result);
  if (input.options.stopped()) cut_short(result);
  return result;
}

Draft run_wanted(const CheckerInput& input) {
  std::optional<CheckerInput> unexcused;
  if (has_undeclared_excuse(input)) {
    CheckOptions how = input.options;
    how.lost_disks_excuse = false;
    unexcused.emplace(input.history, std::move(how));
  }
  Draft draft{input.data_type, {}};
  const std::vector<std::string>& only = input.options.only;
  for (const std::string& rule : names_of_rules(input.history)) {
    if (only.empty() || contains(only, rule) || contains(only, kRules))
      draft.results.push_back(run_checker(checker_of_rule(rule), input, std::nullopt));
  }
  for (const Checker& checker : table_of_checkers()) {
    if (wanted(checker, input)) draft.results.push_back(run_checker(checker, input, unexcused));
  }
  const TestInfo& test = input.history.test;
  if (only.empty() && !test.workload.empty()) demand_every_promise(test, draft.results);
  for (Result& result : draft.results) {
    complete(result);
    add_advice(input, result);
  }
  return draft;
}

// Picks sample events and returns their indices. For each kind of operation, it picks the first invocation and the
// first ok completion whose value is not null.
std::vector<int64_t> specimens_of(const PackedOperations& operations) {
  std::vector<int64_t> indices = samples_for_shapes(operations), answered(operations.names(), kNever);
  std::vector<bool> invoked(operations.names());
  size_t unanswered = operations.names();
  // The highest index among the sampled completions. Once every kind of operation has a sample, the scan stops at the
  // first invocation after this index.
  int64_t latest = std::numeric_limits<int64_t>::min();
  EventPair pair;
  for (size_t position = 0; position < operations.size(); ++position) {
    const uint32_t name = operations.get(position, pair).name;
    if (unanswered == 0 && pair.invocation.index > latest) break;
    if (!invoked[name]) indices.push_back(pair.invocation.index);
    invoked[name] = true;
    const Event& answer = pair.completion;
    if (!pair.completed() || answer.type != EventType::kOk || answer.value.is_null()) continue;
    if (answer.index > answered[name]) continue;
    unanswered -= answered[name] == kNever;
    indices.push_back(answered[name] = answer.index);
    latest = std::max(latest, answer.index);
  }
  return indices;
}

}  // namespace

bool checks_runs(const Checker& checker) {
  const auto lists_it = [&checker](DataKind kind) { return contains(rules_of(kind).checkers, checker.info.name); };
  return checker.scope != Checker::Scope::kOfKinds || std::ranges::any_of(all_kinds(), lists_it);
}

const std::vector<CheckerInfo>& all_checkers() {
  static const std::vector<CheckerInfo> infos = [] {
    std::vector<CheckerInfo> list;
    for (const Checker& checker : table_of_checkers()) list.push_back(checker.info);
    return list;
  }();
  return infos;
}

Draft run_checkers(const History& history, const CheckOptions& how) { return run_wanted(CheckerInput(history, how)); }

std::optional<Draft> run_checkers(const PackedHistory& packed, const CheckOptions& how) {
  // Infer the data type from a few sample operations. That is reliable for registers, but not for locks or transactions
  // (ImportedModel::packs).
  const History specimens = extract(packed, specimens_of(packed.operations));
  const CheckerInput input(specimens, how, &packed.operations);
  if (has_undeclared_excuse(input)) return std::nullopt;
  const ImportedModel* model = find_model(input.data_type.name);
  if (model == nullptr || !model->packs) return std::nullopt;
  for (const Checker& checker : table_of_checkers()) {
    if (!checker.sweeps && wanted(checker, input)) return std::nullopt;
  }
  return run_wanted(input);
}

}  // namespace checkers
