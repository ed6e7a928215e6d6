#include "harness/reconcile/replay/series.h"

#include <algorithm>

namespace harness::reconcile {

namespace {

// Replaces the name at the position `vary` by what `name_for` returns for its role.
Json varied(Json operation, int vary, const std::function<std::string(Role)>& name_for) {
  change_names(operation, [&](Role role, std::string& name) {
    if (--vary == 0) name = name_for(role);
  });
  return operation;
}

// Only what a replica shows is removed, and only once. So a series takes the listed removals that differ from its own
// in nothing but the name that varies.
std::vector<Json> removals_of(const Step& step, std::vector<Json> listed) {
  const auto pattern_of = [&step](const Json& operation) {
    return varied(operation, step.vary, [](Role) { return ""; });
  };
  const Json pattern = pattern_of(step.operation);
  std::rotate(listed.begin(), std::find(listed.begin(), listed.end(), step.operation), listed.end());
  std::erase_if(listed, [&](const Json& operation) { return pattern_of(operation) != pattern; });
  listed.resize(std::min(listed.size(), static_cast<size_t>(step.count)));
  return listed;
}

}  // namespace

int variable_names(const Json& operation) {
  const Names names = names_in(operation);
  return static_cast<int>(names.keys.size() + names.items.size());
}

std::vector<Json> operations_of(const Step& step, const std::vector<Json>& listed, const Limits& limits,
                                const Usage& usage) {
  if (step.count == 1) return std::vector<Json>(1, step.operation);
  if (step.what == Step::Do::kRemove) return removals_of(step, listed);
  Json operation = step.operation;
  operation.erase("value");  // each write gets a new value, since no value may be written over itself
  size_t number = 0;
  const auto new_name = [&](Role role) {
    for (;;) {
      std::string name = numbered_name(role, ++number, limits);
      if (!usage.has_used(name) && std::ranges::count(limits.reserved, name) == 0) return name;
    }
  };
  std::vector<Json> operations;
  for (int i = 0; i < step.count; ++i) operations.push_back(varied(operation, step.vary, new_name));
  return operations;
}

}  // namespace harness::reconcile
