#include "checkers/data_type.h"

#include <fmt/format.h>

#include <algorithm>

#include "checkers/explain.h"
#include "checkers/semantics/kind_rules.h"

namespace checkers {
namespace {

std::vector<std::string_view> operations_seen(const History& history) {
  std::vector<std::string_view> seen;  // a vector suffices, because there are only a few distinct names
  for (const Event& event : history.events) {
    if (is_of_client(event) && std::ranges::find(seen, event.f) == seen.end()) seen.push_back(event.f);
  }
  return seen;
}

DataType recognised(const Samples& samples) {
  if (samples.names.empty()) return {"", "it has no operations"};
  std::optional<Recognition> best;
  DataKind best_kind = DataKind::kOther;
  for (const DataKind kind : all_kinds()) {
    const auto recognise = rules_of(kind).recognise;
    std::optional<Recognition> found = recognise != nullptr ? recognise(samples) : std::nullopt;
    if (!found || (best && best->evidence >= found->evidence)) continue;
    best = std::move(found);
    best_kind = kind;
  }
  std::string why =
      "the history has operations named " + join(std::vector<std::string>(samples.names.begin(), samples.names.end()));
  if (!best) return {"", why + "; choose what to check with --checker or --model"};
  why += best->remark;
  if (best->misfit.empty()) return {std::string(best->model), why, false, best_kind};
  return {"", why + ", but " + best->misfit, best->reads_have_argument, best_kind};
}

std::string model_of_run(const TestInfo& test) {
  const KindRules& rules = rules_of(test);
  return rules.name == test.workload ? std::string(rules.model) : test.workload;
}

}  // namespace

DataType data_type_of(const History& history, const std::string& model) {
  return data_type_of(history, model.empty() ? operations_seen(history) : std::vector<std::string_view>(), model);
}

DataType data_type_of(const History& history, const std::vector<std::string_view>& names, const std::string& model) {
  const TestInfo& test = history.test;
  if (!model.empty()) {
    const DataKind kind = test.workload.empty() ? kind_of_model(model).value_or(DataKind::kOther) : kind_of(test);
    // The data type "queue" promises no order, but the model of that name does.
    return {model == "queue" ? "fifo-queue" : model, "it was chosen with --model", false, kind};
  }
  if (test.workload.empty()) return recognised(Samples(history, names));
  return {model_of_run(test), "the history's first line names the workload", false, kind_of(test)};
}

std::string other_than(std::string_view data, const History& history, const DataType& data_type) {
  const bool imported = history.test.workload.empty();
  const std::string is = imported ? data_type.name : model_of_run(history.test);
  if (is.empty() || is == data) return "";
  return fmt::format("not checked: this checker does not apply to this kind of history, {}{}", is,
                     imported ? ": " + data_type.why : "");
}

}  // namespace checkers
