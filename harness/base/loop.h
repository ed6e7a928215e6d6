// The event loop that drives a run: its clock, its timers and its connections. Each phase of a run is a call of
// run_until(). Everything else happens in callbacks on the same thread.
//
// In a real run, the loop waits for sockets (event_loop.h). In a simulated run, it jumps from event to event on virtual
// time (harness/simulation/world/sim_loop.h). So code that needs the time must ask the loop, never the system's clock.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <vector>

namespace harness {

using SteadyClock = std::chrono::steady_clock;

class Loop {
 public:
  using Call = std::function<void()>;

  virtual ~Loop() = default;

  virtual SteadyClock::time_point now() const = 0;

  // Handles events until `done` returns true or the deadline passes. Returns false if the deadline passed. `done` is
  // called after every turn of the loop, at least every kTick.
  virtual bool run_until(const std::function<bool()>& done,
                         SteadyClock::time_point deadline = SteadyClock::time_point::max()) = 0;

  // Makes `call` run on the loop's thread, in order of posting. Any thread may post.
  virtual void post(Call call) = 0;

  // Sets the one function that is called every kTick while the loop runs; on virtual time, more rarely.
  virtual void on_tick(Call call) = 0;

  // The longest delay of any periodic tick so far. A large value means that this process was starved of CPU. On virtual
  // time it is zero, because that stands still during a callback.
  std::chrono::nanoseconds lateness() const { return lateness_; }
  // The delays of more than kStall, in order. Those that overlap count as one.
  struct Stall {
    SteadyClock::time_point due;
    std::chrono::nanoseconds lateness;
  };
  const std::vector<Stall>& stalls() const { return stalls_; }

  static constexpr std::chrono::milliseconds kTick{20}, kStall{100};

  // The implementation of a Timer.
  class Alarm {
   public:
    virtual ~Alarm() = default;
    virtual void arm(std::chrono::nanoseconds delay) = 0;
    virtual void disarm() = 0;
  };
  virtual std::unique_ptr<Alarm> make_alarm(Call call, uint16_t rank) = 0;

 protected:
  void note_delay(SteadyClock::time_point due, std::chrono::nanoseconds lateness) {
    lateness_ = std::max(lateness_, lateness);
    if (lateness <= kStall) return;
    if (stalls_.empty() || due > stalls_.back().due + stalls_.back().lateness) stalls_.push_back({due, lateness});
    stalls_.back().lateness = std::max(stalls_.back().lateness, lateness);
  }

 private:
  std::chrono::nanoseconds lateness_{0};
  std::vector<Stall> stalls_;
};

// A timer on an event loop. The timer fires once each time it is armed.
class Timer {
 public:
  // In a simulated run, timers that are due at the same moment fire in the order of their `rank`, not in the order in
  // which they were armed. This keeps replays deterministic. kLastRank fires last.
  static constexpr uint16_t kLastRank = 0xfffe;
  Timer(Loop& loop, Loop::Call call, uint16_t rank = kLastRank) : alarm_(loop.make_alarm(std::move(call), rank)) {}

  // Replaces an earlier arm(). With a delay of 0 or less, the timer fires in the next turn of the loop.
  void arm(std::chrono::nanoseconds delay) { alarm_->arm(delay); }
  void disarm() { alarm_->disarm(); }

 private:
  std::unique_ptr<Loop::Alarm> alarm_;
};

}  // namespace harness
