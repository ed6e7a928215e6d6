#include "checkers/durability/key_ends.h"

#include <algorithm>

#include "checkers/semantics/register_writes.h"

namespace checkers {

std::map<std::string, KeyEnd> key_ends(const CheckerInput& input) {
  std::map<std::string, KeyEnd> keys;
  ProgressMeter progress(input.options, "durability", input.operations.all().size());
  for (const Operation& operation : input.operations.all()) {
    if (!progress.advance()) return {};
    const bool final_read = operation.ok() && operation.final();
    if (operation.is(Op::kDelete)) keys[operation.key()].deletions.add(operation);
    if (writes_register(operation)) keys[operation.key()].writes.push_back({&operation, &new_value(operation)});
    if (final_read && operation.is(Op::kRead)) keys[operation.key()].reads.push_back({&operation, &operation.result()});
    for (const KeyStep& step : steps_of(operation)) {
      if (step.writes) keys[step.key].writes.push_back({&operation, step.value});
      if (!step.writes && final_read) keys[step.key].reads.push_back({&operation, step.value});
    }
  }
  return keys;
}

bool has_final_reads_or_row(const CheckerInput& input, std::string_view checker) {
  const std::vector<Promise>& table = input.history.test.promises;
  const std::vector<Operation>& all = input.operations.all();
  return std::any_of(table.begin(), table.end(), [checker](const Promise& row) { return row.checker == checker; }) ||
         std::any_of(all.rbegin(), all.rend(), [](const Operation& operation) { return operation.final(); });
}

}  // namespace checkers
