#include "checkers/judge/rules.h"

#include <algorithm>
#include <functional>
#include <ranges>

#include "checkers/common/looks.h"
#include "checkers/explain.h"

namespace checkers {
namespace {

std::string rule_of(const Event& record) {
  return record.process == kNemesisProcess && record.f == kRuleRecord && record.value["rule"].is_string()
             ? "rule " + record.value["rule"].string()
             : "";
}

Witness witness_of_rule(const Event& record, const std::vector<Operation>& operations) {
  constexpr ptrdiff_t kMaxCited = 8;
  std::vector<Cited> cited;
  for (const Value& id : record.value["operations"].list() | std::views::take(kMaxCited)) {
    const auto found = std::ranges::lower_bound(operations, id.integer(), {}, &Operation::invoked);
    if (found != operations.end() && found->invoked == id.integer()) cited.emplace_back(&*found);
  }
  return prove(Anomaly::kBrokenRule, cited,
               Text("The command of [rules] found this at {}, after the system had settled.", seconds(record.time)),
               {.conclusion = record.value["broken"].string()});
}

Result check_rule(const std::string& name, const CheckerInput& input) {
  Result result = result_of(name, "");
  Findings findings;
  int64_t examined = 0;
  std::string first_violation, why_unknown;
  for (const Event* record : input.operations.faults()) {
    if (rule_of(*record) != name) continue;
    examined += record->value["examined"].integer();
    if (why_unknown.empty()) why_unknown = record->value["unknown"].string();
    if (!record->value["broken"].is_string()) continue;
    if (findings.count() == 0) first_violation = excerpt(record->value["broken"].string());
    findings.add([&] { return witness_of_rule(*record, input.operations.all()); });
  }
  result.conclude({"cases examined", examined});
  result.evidence = {result.examined};
  if (findings.count() > 0) {
    result.summary = findings.count() == 1 ? first_violation
                                           : count(findings.count(), "violation") + "; the first: " + first_violation;
  } else if (!why_unknown.empty()) {
    result.summary = "undecided: " + why_unknown;
    result.doubt(Unknown::kSetUp, "find out why the command of [rules] could not decide the " + name);
  } else if (examined == 0) {
    result.summary = "examined nothing";
    result.doubt("run for longer, or let the workload generate the operations that the " + name + " is about");
  } else {
    result.summary = "holds in " + count(examined, "case");
  }
  findings.move_into(result);
  const std::optional<Nanos> lost = input.lost_disks.beyond(input.promises.guarantees.survives_lost_disks.value_or(0));
  if (lost && result.verdict == Verdict::kInvalid) {
    result.summary += "; but the target file allows for data that was lost at " + seconds(*lost);
    result.withdraw(Unknown::kLostDisks, "inject only faults that the system promises to survive");
  }
  return result;
}

}  // namespace

std::vector<std::string> names_of_rules(const History& history) {
  std::vector<std::string> names;
  if (!history.test.has(kRules)) return names;
  for (const Event& record : history.events) {
    std::string name = rule_of(record);
    if (!name.empty() && !std::ranges::contains(names, name)) names.push_back(std::move(name));
  }
  return names;
}

Checker checker_of_rule(const std::string& name) {
  return {.info = {name, ""}, .check = std::bind_front(check_rule, name)};
}

bool lacks_answer_of_rules(const CheckerInput& input) {
  const Event* last = input.operations.last_record(kRuleRecord);
  return input.history.test.has(kRules) && (last == nullptr || last->value["error"].is_string());
}

Result check_program_of_rules(const CheckerInput& input) {
  Result result = result_of(std::string(kRules), "");
  const Event* last = input.operations.last_record(kRuleRecord);
  if (!input.history.test.has(kRules)) {
    result.refuse({Unknown::kOtherData, "only a run of a target file with [rules] has rules"});
  } else if (last == nullptr) {
    result.summary = "they were not evaluated, because the run did not get past its final reads";
  } else if (last->value["error"].is_string()) {
    result.summary = last->value["error"].string();
    result.doubt(Unknown::kSetUp, "fix the command of [rules] in the target file");
  } else {
    result.verdict = Verdict::kReported;
    result.summary = "their command answered for " + count(std::ssize(names_of_rules(input.history)), "rule");
  }
  return result;
}

}  // namespace checkers
