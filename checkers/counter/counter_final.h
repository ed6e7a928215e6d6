// The values that a counter may have at the end: the sum of all adds that must count, plus any subset of the adds that
// may or may not count.
#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <vector>

#include "checkers/counter/counter_history.h"
#include "checkers/counter/counter_sums.h"

namespace checkers {

struct CounterFinal {
  CounterSums definite;           // the sums of the adds that must count
  CounterSums possible;           // the sums of the adds that may count
  std::vector<int64_t> optional;  // the deltas of the adds that may count
  int64_t definite_adds = 0;
  std::optional<std::set<int64_t>> sums;  // all subset sums of `optional`; nullopt if there are too many to list

  int64_t low() const { return definite.total() + possible.down; }
  int64_t high() const { return definite.total() + possible.up; }
  // How far `value` is above (> 0) or below (< 0) the range from low() to high(); 0 if it is inside.
  int64_t off(int64_t value) const { return value < low() ? value - low() : std::max<int64_t>(0, value - high()); }
  bool allows(int64_t value) const { return off(value) == 0 && (!sums || sums->count(value - definite.total()) > 0); }
};

// Computes what the final `reads` may show. An add must count if it was acknowledged before the first final read began
// and `lasts(add)` is true. An add that began after the last final read returned cannot count.
CounterFinal final_of(const CounterHistory& counter, const std::vector<const Operation*>& reads,
                      const std::function<bool(const Operation& add)>& lasts);

}  // namespace checkers
