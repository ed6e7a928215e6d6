// Notices a program that keeps virtual time from passing.
#pragma once

#include <sys/types.h>

#include <chrono>
#include <ctime>
#include <list>
#include <optional>
#include <string>

#include "harness/vtime/scheduler.h"

namespace harness::vtime {

// While a Ticker is on, a signal repeatedly interrupts the waits of the thread that created the Ticker.
class Ticker {
 public:
  Ticker();
  ~Ticker();
  Ticker(const Ticker&) = delete;
  Ticker& operator=(const Ticker&) = delete;

  explicit operator bool() const { return made_; }
  void start(std::chrono::nanoseconds interval) const;
  void stop() const { start({}); }

 private:
  timer_t timer_ = {};
  bool made_ = false;
};

// Notices a program that spins. A program may compute for a while. But if it needs far more processor time than a real
// machine would have given it, the program is spinning, and should run in real time instead.
class Watchdog {
 public:
  // The most processor time that a program may use beyond what pay_for_time() and pay_for_output() allow. This constant
  // is also the longest real time that a thread may sleep in the kernel.
  static constexpr std::chrono::seconds kPatience{4};

  void pay_for_time(std::chrono::nanoseconds virtual_time) { paid_ += 2 * virtual_time; }
  void pay_for_output() { paid_ += std::chrono::milliseconds(500); }
  void note_stop() { asleep_since_.reset(); }

  // These checks return what the program does wrong, as a sentence without its subject, or "" if all is well.
  std::string check_processor_time(std::list<Process>& processes);
  std::string check_sleep(long call);

 private:
  std::chrono::nanoseconds paid_{0};  // processor time allowed since the last check; what is unused expires
  std::chrono::nanoseconds unpaid_{0};
  std::optional<std::chrono::steady_clock::time_point> asleep_since_;
};

}  // namespace harness::vtime
