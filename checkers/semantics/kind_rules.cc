#include "checkers/semantics/kind_rules.h"

#include <algorithm>

namespace checkers {
namespace {

template <typename Predicate>
std::optional<DataKind> first_kind(Predicate fits) {
  for (const DataKind kind : all_kinds()) {
    if (fits(rules_of(kind))) return kind;
  }
  return std::nullopt;
}

}  // namespace

std::string_view name_of(DataKind kind) { return rules_of(kind).name; }

DataKind kind_of(const TestInfo& test) {
  return first_kind([&test](const KindRules& rules) { return rules.name == test.workload; }).value_or(DataKind::kOther);
}

std::optional<DataKind> kind_of_model(std::string_view model) {
  return first_kind(
      [model](const KindRules& rules) { return std::ranges::count(rules.imported, model, &ImportedModel::name) > 0; });
}

const ImportedModel* find_model(std::string_view model) {
  const std::optional<DataKind> kind = kind_of_model(model);
  return kind ? &*std::ranges::find(rules_of(*kind).imported, model, &ImportedModel::name) : nullptr;
}

std::optional<DataKind> kind_read_by(std::string_view checker) {
  return first_kind([checker](const KindRules& rules) { return std::ranges::count(rules.readers, checker) > 0; });
}

}  // namespace checkers
