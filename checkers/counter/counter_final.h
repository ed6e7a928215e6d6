// What a counter may show at the end: the sum of all that must count, and of some of what may.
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
  CounterSums definite;           // what must count
  CounterSums possible;           // and what may
  std::vector<int64_t> optional;  // deltas of the latter
  int64_t definite_adds = 0;
  std::optional<std::set<int64_t>> sums;  // of some of them; null: too many to list

  int64_t low() const { return definite.total() + possible.down; }
  int64_t high() const { return definite.total() + possible.up; }
  // How far a value is above (> 0) or below (< 0) all that it may be.
  int64_t off(int64_t value) const { return value < low() ? value - low() : std::max<int64_t>(0, value - high()); }
  bool allows(int64_t value) const { return off(value) == 0 && (!sums || sums->count(value - definite.total()) > 0); }
};

// The reads are judged together: what was over before the first of them began must count, if it is promised to last;
// what began after the last was over does not.
CounterFinal final_of(const CounterHistory& counter, const std::vector<const Operation*>& reads,
                      const std::function<bool(const Operation& add)>& lasts);

}  // namespace checkers
