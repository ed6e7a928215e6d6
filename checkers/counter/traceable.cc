#include "checkers/counter/traceable.h"

#include <algorithm>
#include <bit>
#include <cmath>

namespace checkers {
namespace {

constexpr int64_t kBase = 4;
constexpr size_t kMaxTraced = 16;
constexpr int64_t kBeyondAnySum = int64_t{1} << (2 * kMaxTraced);

int64_t magnitude_of(const Operation* update) { return std::abs(update->argument().integer()); }

bool is_power_of_base(int64_t amount) {
  if (amount <= -kBeyondAnySum || amount >= kBeyondAnySum) return false;
  const auto bits = static_cast<uint64_t>(std::abs(amount));
  return std::has_single_bit(bits) && std::countr_zero(bits) % 2 == 0;
}

}  // namespace

std::optional<TraceableCounter> TraceableCounter::of(const CounterHistory& counter) {
  if (counter.initial() != 0 || counter.adds().size() + counter.failed().size() > kMaxTraced) return std::nullopt;
  TraceableCounter traceable;
  std::vector<const Operation*>& updates = traceable.updates_;
  updates = counter.adds();
  updates.insert(updates.end(), counter.failed().begin(), counter.failed().end());
  const auto fits = [&counter](const Operation* update) {
    const int64_t amount = update->argument().integer();
    return is_power_of_base(amount) && counter.most(*update) / amount < kBase;
  };
  if (updates.empty() || !std::ranges::all_of(updates, fits)) return std::nullopt;
  std::ranges::sort(updates, {}, magnitude_of);
  if (std::ranges::adjacent_find(updates, {}, magnitude_of) != updates.end()) return std::nullopt;
  return traceable;
}

// All larger updates are multiples of four times the smallest, so the sum modulo that shows the smallest alone.
std::optional<std::vector<Applied>> TraceableCounter::decode(int64_t sum) const {
  if (sum <= -kBeyondAnySum || sum >= kBeyondAnySum) return std::nullopt;
  std::vector<Applied> all;
  for (const Operation* update : updates_) {
    const int64_t amount = update->argument().integer();
    if (sum % amount != 0) return std::nullopt;
    const int64_t times = (sum / amount % kBase + kBase) % kBase;
    all.push_back({update, times});
    sum -= times * amount;
  }
  return sum == 0 ? std::optional(all) : std::nullopt;
}

}  // namespace checkers
