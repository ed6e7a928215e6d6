#include "harness/simulation/world/sim_loop.h"

#include <algorithm>
#include <stdexcept>

namespace harness::sim {

namespace {

// Ticks renew the progress line, and virtual time passes so quickly that a few are enough. They are no events of the
// queue: those would let `done` see moments that it does not see in a run which nobody watches.
constexpr auto kVirtualTick = 5 * Loop::kTick;

class SimAlarm : public Loop::Alarm {
 public:
  SimAlarm(EventQueue& queue, Loop::Call call, uint16_t rank) : timer_(queue, std::move(call), rank) {}

  void arm(std::chrono::nanoseconds delay) override { timer_.arm(delay); }
  void disarm() override { timer_.disarm(); }

 private:
  EventQueue::Timer timer_;
};

}  // namespace

SimLoop::SimLoop(EventQueue& queue) : queue_(queue) {
  post_ = make_alarm(
      [this] {
        std::vector<Call> calls;
        calls.swap(posted_);
        for (Call& call : calls) call();
      },
      Timer::kLastRank);
}

bool SimLoop::run_until(const std::function<bool()>& done, SteadyClock::time_point deadline) {
  const bool has_deadline = deadline < SteadyClock::time_point::max();
  const Instant limit = has_deadline ? Instant::max() : queue_.now() + kLongestWait;
  // If the deadline has passed, the events that are due now still run.
  const Instant end = std::clamp(Instant(deadline.time_since_epoch()), queue_.now(), limit);
  bool came = done();
  while (!came && advance(end)) {
    if (tick_call_ && queue_.now() >= next_tick_) {
      next_tick_ = queue_.now() + kVirtualTick;
      tick_call_();
    }
    came = done();
  }
  if (!came) came = done();
  if (!came && end == limit)
    throw std::runtime_error("the simulated run is stuck: it waits for an event that will never happen");
  return came;
}

void SimLoop::post(Call call) {
  if (posted_.empty()) post_->arm(std::chrono::nanoseconds(0));
  posted_.push_back(std::move(call));
}

std::unique_ptr<Loop::Alarm> SimLoop::make_alarm(Call call, uint16_t rank) {
  return std::make_unique<SimAlarm>(queue_, std::move(call), rank);
}

}  // namespace harness::sim
