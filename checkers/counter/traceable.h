// A counter is traceable if the amounts of its updates are different powers of four, with either sign. A sum of such
// updates shows how often each was applied, from 0 to 3 times, so no two errors cancel out.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "checkers/counter/counter_history.h"

namespace checkers {

struct Applied {
  const Operation* update = nullptr;
  int64_t times = 0;
};

class TraceableCounter {
 public:
  // Nothing if the counter is not traceable, or an update may rightly have been applied more than three times.
  static std::optional<TraceableCounter> of(const CounterHistory& counter);

  // How often `sum` contains each update, also those that failed. Nothing if it is no such sum.
  std::optional<std::vector<Applied>> decode(int64_t sum) const;

 private:
  std::vector<const Operation*> updates_;  // the smallest first
};

}  // namespace checkers
