#include "harness/report/story/origin.h"

#include <fmt/format.h>

#include <algorithm>

#include "checkers/input.h"

namespace harness {

using checkers::Operation;

bool SumRules::lasts(const Operation& add, checkers::Nanos until) const {
  return add.ok() && (lost_disks == nullptr || !lost_disks->excuse(add, until));
}

int64_t SumRules::most(const Operation& add) const {
  return add.argument().integer() * (identified ? 1 : add.attempts());
}

// An increment that was acknowledged before the read must be included exactly once. Unanswered and concurrent
// increments are optional.
std::optional<Origin> origin_of(const Operation& found, const checkers::KeyOperations& all, const SumRules& rules) {
  constexpr size_t kShown = 20;
  const auto has = [&all](Access access) {
    return std::ranges::any_of(all.operations, [access](const Operation* each) { return access_of(*each) == access; });
  };
  if (!found.ok() || !is_read(found) || !found.result().is_int() || !has(Access::kIncrement)) return {};
  if (has(Access::kOther) || has(Access::kInsert)) return {};  // those may have made the value, too
  Origin origin;
  int64_t &least = origin.least, &most = origin.most;
  for (const Operation* each : all.operations) {
    if (access_of(*each) != Access::kIncrement || each->failed() || each->invoked > found.returned) continue;
    origin.operations.push_back(each);
    const bool is_due = each->returned < found.invoked && rules.lasts(*each, found.end());
    const int64_t certain = is_due ? each->argument().integer() : 0, optional = rules.most(*each) - certain;
    least += certain + std::min<int64_t>(0, optional);
    most += certain + std::max<int64_t>(0, optional);
  }
  if (origin.operations.size() > kShown) origin.operations.clear();
  const int64_t value = found.result().integer();
  if (value >= least && value <= most) return origin;
  constexpr int64_t kFar = int64_t{1} << 62;  // a store may return any number
  origin.excess = std::clamp(value, -kFar, kFar) - std::clamp(value, least, most);
  origin.sum = least == most ? std::to_string(least) : fmt::format("between {} and {}", least, most);
  return origin;
}

}  // namespace harness
