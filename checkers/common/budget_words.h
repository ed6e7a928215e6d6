// Names the budgets of a search and the flags that raise them, so that all undecided results word them alike.
#pragma once

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <string>

#include "checkers/check_options.h"

namespace checkers {

inline constexpr int kSuggestedGrowth = 4;

inline std::string time_budget_of(const CheckOptions& how) {
  return fmt::format("time budget of {:g} s", std::chrono::duration<double>(how.time_budget).count());
}
inline std::string memory_budget_of(const CheckOptions& how) {
  return fmt::format("memory budget of {:g} MB", static_cast<double>(how.memory_budget_bytes) / (1 << 20));
}

inline std::string more_time(const CheckOptions& how) {
  const auto seconds = std::chrono::ceil<std::chrono::seconds>(how.time_budget);
  return fmt::format("raise the time budget, for example with --time-budget {}s",
                     kSuggestedGrowth * std::max<int64_t>(1, seconds.count()));
}
inline std::string more_memory(const CheckOptions& how) {
  return fmt::format("raise the memory budget, for example with --memory-budget {}MB",
                     kSuggestedGrowth * std::max<size_t>(1, how.memory_budget_bytes >> 20));
}

}  // namespace checkers
