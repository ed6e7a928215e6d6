#include "checkers/common/deletions.h"

#include <algorithm>

#include "checkers/common/clocks.h"

namespace checkers {

void Deletions::add(const Operation& operation) {
  if (!operation.is(Op::kDelete) || operation.failed() || operation.field("parents").is_list()) return;
  all_.push_back(&operation);
  until_.push_back(
      std::max(until_.empty() ? -1 : until_.back(), may_land_late(operation) ? kNever : operation.returned));
}

int64_t Deletions::until(const Operation& read) const {
  const auto begun = std::ranges::lower_bound(all_, read.returned, {}, &Operation::invoked) - all_.begin();
  return begun == 0 ? -1 : until_[static_cast<size_t>(begun - 1)];
}

std::optional<Cause> Deletions::why_won(const Lag& lag, const Operation& write, const Operation& read) const {
  const Promises& promises = lag.input().promises;
  const bool has_ticks = promises.by_clock || (promises.store.is_external() && !promises.strict);
  for (auto each = all_.rbegin(); each != all_.rend(); ++each) {
    const Operation& deletion = **each;
    if (deletion.invoked > read.returned) continue;
    if (const std::optional<Cause> cause = why_clocks_may_prefer(lag, deletion, write)) return cause;
    // A deletion that lost disks have taken from some replicas can still be on others, which `write` did not meet.
    if ((has_ticks && in_one_clock_tick(deletion, write)) || lag.forgotten(deletion, read))
      return Cause{Cause::kOverlap, nullptr, &deletion};
  }
  return std::nullopt;
}

}  // namespace checkers
