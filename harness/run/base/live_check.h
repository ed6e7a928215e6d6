// Checks a run while it goes on, with the ordinary checkers. They get a copy of the history so far, on a thread of
// their own, whenever it has grown by half. All these checks together thus cost about three times as much as the last
// one.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <mutex>
#include <optional>
#include <string>
#include <thread>

#include "checkers/history.h"
#include "checkers/verdict.h"

namespace harness {

class LiveCheck {
 public:
  struct State {
    int64_t checks = 0;                          // how many have ended
    std::string failed_checker;                  // the checker that found `violation`
    std::optional<checkers::Witness> violation;  // the first that was found; no check follows it
  };

  // Starts a check if one is due and none is running. Only one thread may call this.
  void offer(const checkers::History& history);
  State state() const;

 private:
  void check(const checkers::History& history, const std::stop_token& stop);

  size_t due_at_events_ = 1;
  std::atomic<bool> may_start_ = true;
  mutable std::mutex mutex_;
  State state_;
  std::jthread thread_;  // the last member, because its destructor interrupts a check and waits for it
};

}  // namespace harness
