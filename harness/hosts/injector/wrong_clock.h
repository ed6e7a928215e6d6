// The faulty clocks of one real node. Their skew and drift persist when the node is killed and restarted.
//
// An in-memory file holds the clock errors and a vDSO that applies them. clock_tracer.h maps that file into each
// process of the node, so a change takes effect in all of them at once. The clocks of the machine are never touched.
#pragma once

#include <chrono>
#include <expected>
#include <memory>
#include <string>

#include "harness/base/system_calls.h"
#include "harness/hosts/injector/clock_error.h"

namespace harness::faults {

// Maps the ClockErrorPage in `file`, which must come from WrongClock::file().
std::expected<std::shared_ptr<ClockErrorPage>, std::string> map_clock_errors(const Fd& file);

class WrongClock {
 public:
  // The skew and drift to apply. All zeros resets the wall clock to the true time. Monotonic clocks keep the offset
  // from earlier drift, because they must not jump.
  struct Setting {
    std::chrono::milliseconds skew{0};           // applies only to the wall clock
    std::chrono::milliseconds strobe_period{0};  // if not 0, the skew is switched on and off at this interval
    int64_t drift_millionths = 0;                // parts per million; applies to all clocks
    friend bool operator==(const Setting&, const Setting&) = default;
  };

  static std::expected<WrongClock, std::string> create();

  const Fd& file() const { return file_; }
  // Replaces the previous setting. Returns false if the two are the same.
  bool set(const Setting& setting);

 private:
  WrongClock(Fd file, std::shared_ptr<ClockErrorPage> page) : file_(std::move(file)), page_(std::move(page)) {}

  Fd file_;
  std::shared_ptr<ClockErrorPage> page_;
  Setting setting_;
};

}  // namespace harness::faults
