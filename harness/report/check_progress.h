// Shows how far a long check has come. A terminal gets one line that is redrawn; a pipe gets a plain line every few
// seconds. A short check prints nothing.
#pragma once

#include <chrono>
#include <condition_variable>
#include <mutex>
#include <string>
#include <string_view>
#include <thread>

#include "harness/report/terminal.h"

namespace harness {

// Prints from a thread of its own, so that the elapsed time advances even when the count does not.
class CheckProgress {
 public:
  // The durations are parameters so that tests can change them.
  explicit CheckProgress(Terminal& terminal, std::chrono::milliseconds silence = std::chrono::milliseconds(500),
                         std::chrono::milliseconds redraw = std::chrono::milliseconds(100),
                         std::chrono::milliseconds plain = std::chrono::milliseconds(5'000));
  ~CheckProgress() { clear(); }
  CheckProgress(const CheckProgress&) = delete;
  CheckProgress& operator=(const CheckProgress&) = delete;

  // `of` is 0 if the total is unknown. May be called from any thread, and often.
  void update(std::string_view what, size_t done, size_t of);
  // Erases the redrawn line, and stops printing.
  void clear();

 private:
  using Clock = std::chrono::steady_clock;

  void print_now_and_then(Clock::time_point next);
  std::string text() const;

  Terminal& terminal_;
  const std::chrono::milliseconds interval_;
  const Clock::time_point began_;
  std::mutex mutex_;
  std::condition_variable changed_;
  std::string what_;  // the name of what is being checked; empty until the first update
  size_t done_ = 0, of_ = 0;
  bool ended_ = false;
  std::thread printer_;
};

}  // namespace harness
