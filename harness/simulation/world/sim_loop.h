// The event loop of a simulated run. It jumps from one event of an EventQueue to the next, on virtual time.
#pragma once

#include <memory>
#include <vector>

#include "harness/base/loop.h"
#include "harness/simulation/world/event_queue.h"

namespace harness::sim {

class SimLoop : public Loop {
 public:
  explicit SimLoop(EventQueue& queue);

  SteadyClock::time_point now() const override { return SteadyClock::time_point(queue_.now()); }
  bool run_until(const std::function<bool()>& done,
                 SteadyClock::time_point deadline = SteadyClock::time_point::max()) override;
  void post(Call call) override;
  void on_tick(Call call) override { tick_call_ = std::move(call); }
  std::unique_ptr<Alarm> make_alarm(Call call, uint16_t rank) override;

  // A phase that waits longer than this is assumed to wait forever, which is a bug in the harness.
  static constexpr std::chrono::hours kLongestWait{24};

 protected:
  EventQueue& queue() const { return queue_; }
  // Runs the next event that is due by `end`. If there is none, advances to `end` and returns false.
  virtual bool advance(Instant end) { return queue_.advance(end); }

 private:
  EventQueue& queue_;
  Call tick_call_;
  Instant next_tick_{0};
  std::vector<Call> posted_;
  std::unique_ptr<Alarm> post_;
};

}  // namespace harness::sim
