// The time and memory budget shared by all linearizability searches of one check. The budget also counts as spent when
// the caller asks to stop.
#pragma once

#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>

#include "checkers/check_options.h"

namespace checkers::linear {

class Budget {
 public:
  // `operations` is the size of the whole job. Without it, no progress is reported.
  explicit Budget(const CheckOptions& how, size_t operations = 0);

  // True once the time is up or the caller asks to stop. This function reads the clock, so do not call it at every
  // step.
  bool spent() {
    if (!over_.load(std::memory_order_relaxed) && (how_.stopped() || how_.now() > deadline_)) over_.store(true);
    return over_.load(std::memory_order_relaxed);
  }
  // Call it before any search, so that preparations do not count.
  void restart_clock() { deadline_ = how_.now() + how_.time_budget; }

  // Records that more operations are in order, or fewer if a search was given up, and that more states were tried.
  void advance(int64_t operations, uint64_t states = 0);

  // What has run out, as in "the time budget of 60 s ran out after 12 states", and which flag raises it.
  std::string shortage() const;
  std::string advice() const;

  // A share of the memory budget, for as long as this object lives.
  class Memory {
   public:
    explicit Memory(Budget& budget) : budget_(budget) {}
    ~Memory() { budget_.bytes_.fetch_sub(taken_); }
    Memory(const Memory&) = delete;
    Memory& operator=(const Memory&) = delete;

    // Returns false, and stays as it is, if that would exceed the budget.
    bool grow_to(size_t bytes);

   private:
    Budget& budget_;
    size_t taken_ = 0;
  };

 private:
  const CheckOptions& how_;
  std::chrono::nanoseconds deadline_;
  const size_t operations_;
  std::atomic<bool> over_ = false, lacked_memory_ = false;
  std::atomic<size_t> bytes_ = 0;
  std::atomic<int64_t> done_ = 0;
  std::atomic<uint64_t> states_ = 0;
};

}  // namespace checkers::linear
