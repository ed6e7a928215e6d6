// The time and memory budget shared by all linearizability searches of one check. The budget also counts as spent when
// the caller asks to stop.
#pragma once

#include <atomic>
#include <cstddef>

#include "checkers/check_options.h"

namespace checkers::linear {

class Budget {
 public:
  explicit Budget(const CheckOptions& how) : how_(how), deadline_(how.now() + how.time_budget) {}

  // True once the time is up or the caller asks to stop. This function reads the clock, so do not call it at every
  // step.
  bool spent() {
    if (!over_.load(std::memory_order_relaxed) && (how_.stopped() || how_.now() > deadline_)) over_.store(true);
    return over_.load(std::memory_order_relaxed);
  }
  // Reserves memory. Returns false, and reserves nothing, if that would exceed the budget.
  bool take(size_t bytes) {
    if (bytes_.fetch_add(bytes) + bytes <= how_.memory_budget_bytes) return true;
    bytes_.fetch_sub(bytes);
    return false;
  }
  void give_back(size_t bytes) { bytes_.fetch_sub(bytes); }

 private:
  const CheckOptions& how_;
  const std::chrono::nanoseconds deadline_;
  std::atomic<bool> over_ = false;
  std::atomic<size_t> bytes_ = 0;
};

}  // namespace checkers::linear
