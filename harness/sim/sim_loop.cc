#include "harness/sim/sim_loop.h"

#include <algorithm>
#include <stdexcept>

namespace harness::sim {

namespace {

// Ticks renew the progress line, and virtual time passes so quickly that a few are enough. They are no events of the
// world: those would let `done` see moments that it does not see in a run which nobody watches.
constexpr auto kVirtualTick = 5 * Loop::kTick;

class SimAlarm : public Loop::Alarm {
 public:
  SimAlarm(World& world, Loop::Call call, uint16_t rank)
      : world_(world), timer_(world.make_timer(rank, std::move(call))) {}
  ~SimAlarm() override { world_.drop_timer(timer_); }
  SimAlarm(const SimAlarm&) = delete;
  SimAlarm& operator=(const SimAlarm&) = delete;

  void arm(std::chrono::nanoseconds delay) override { world_.arm(timer_, world_.now() + delay); }
  void disarm() override { world_.disarm(timer_); }

 private:
  World& world_;
  World::TimerId timer_;
};

}  // namespace

SimLoop::SimLoop(World& world) : world_(world) {
  post_ = make_alarm(
      [this] {
        std::vector<Call> calls;
        calls.swap(posted_);
        for (Call& call : calls) call();
      },
      World::kLastRank);
}

bool SimLoop::run_until(const std::function<bool()>& done, SteadyClock::time_point deadline) {
  const Instant limit = world_.now() + kLongestWait;
  // The deadline may lie in the past. Clamping it keeps virtual time from running backwards.
  const Instant end = std::clamp(Instant(deadline.time_since_epoch()), world_.now(), limit);
  bool came = done();
  while (!came && advance(end)) {
    if (tick_call_ && world_.now() >= next_tick_) {
      next_tick_ = world_.now() + kVirtualTick;
      tick_call_();
    }
    came = done();
  }
  if (!came) came = done();
  if (!came && end == limit) throw std::runtime_error("the simulated run waits for something that never comes");
  return came;
}

void SimLoop::post(Call call) {
  if (posted_.empty()) post_->arm(std::chrono::nanoseconds(0));
  posted_.push_back(std::move(call));
}

std::unique_ptr<Loop::Alarm> SimLoop::make_alarm(Call call, uint16_t rank) {
  return std::make_unique<SimAlarm>(world_, std::move(call), rank);
}

}  // namespace harness::sim
