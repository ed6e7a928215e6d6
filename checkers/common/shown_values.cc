#include "checkers/common/shown_values.h"

#include <algorithm>

#include "checkers/common/key_steps.h"
#include "checkers/common/register_writes.h"

namespace checkers {
namespace {

// A transaction leaves the last of its values for a key.
const Value& value_left_by(const Operation& write, const std::string& key) {
  const Value* value = &new_value(write);
  for (const KeyStep& step : steps_of(write)) {
    if (step.writes && step.key == key) value = step.value;
  }
  return *value;
}

}  // namespace

ShownValues::ShownValues(const Operations& operations) {
  for (const Operation& each : operations.all()) {
    if (!each.ok() || each.attempts() > 1) continue;  // any of the nodes that were tried may have carried it out
    const auto note = [&](const std::string& key, const Value& value) {
      operations_[{key, to_json(value), each.node()}].push_back(&each);
    };
    if (writes_register(each)) note(each.key(), new_value(each));
    for (const Value& value : each.f() == "read" ? each.values_read() : List()) note(each.key(), value);
    for (const KeyStep& step : steps_of(each)) note(step.key, *step.value);
  }
  for (auto& [place, all] : operations_) std::ranges::sort(all, {}, &Operation::returned);
}

const Operation* ShownValues::last_before(const Operation& later, const std::string& key,
                                          const Operation& write) const {
  const auto found = operations_.find({key, to_json(value_left_by(write, key)), later.node()});
  if (found == operations_.end()) return nullptr;
  const auto after = std::ranges::lower_bound(found->second, later.invoked, {}, &Operation::returned);
  return after == found->second.begin() ? nullptr : *std::prev(after);
}

const Operation* ShownValues::first(const std::string& key, const Operation& write,
                                    const std::function<bool(const Operation*)>& fits) const {
  const std::string value = to_json(value_left_by(write, key));
  const Operation* found = nullptr;
  for (auto each = operations_.lower_bound({key, value, ""}); each != operations_.end(); ++each) {
    const auto& [place, all] = *each;
    if (std::get<0>(place) != key || std::get<1>(place) != value) break;
    const auto of_node = std::ranges::find_if(all, fits);
    if (of_node != all.end() && (found == nullptr || (*of_node)->returned < found->returned)) found = *of_node;
  }
  return found;
}

}  // namespace checkers
