#include "checkers/durability/resumption.h"

#include <algorithm>
#include <ranges>

#include "checkers/common/looks.h"

namespace checkers {

std::map<std::string, std::vector<const Operation*>> unresumed_operations(const Operations& operations) {
  const auto last_fault =
      std::ranges::find_last_if(operations.faults(), [](const Event* record) { return !is_look(record->f); });
  if (last_fault.empty()) return {};
  std::map<std::string, std::vector<const Operation*>> kinds;  // up to the last success of each
  for (const Operation& operation : operations.all() | std::views::reverse) {
    std::vector<const Operation*>& newest = kinds[operation.f()];
    if (newest.empty() || !newest.back()->ok()) newest.push_back(&operation);
  }
  std::erase_if(kinds, [&last_fault](const auto& kind) {
    return !kind.second.back()->ok() || kind.second.back()->invoked > last_fault.front()->index;
  });
  // A service may answer a repeated success from its memory, although it accepts nothing new.
  for (std::vector<const Operation*>& newest : kinds | std::views::values) {
    if (newest.size() > 1) newest.pop_back();
  }
  return kinds;
}

std::vector<std::string> untried_kinds(const Operations& operations) {
  auto kinds = unresumed_operations(operations);
  for (const Event* record : operations.faults()) {
    if (record->f == kWriteProbeRecord) kinds.erase(record->value["f"].string());
  }
  return kinds | std::views::keys | std::ranges::to<std::vector>();
}

}  // namespace checkers
