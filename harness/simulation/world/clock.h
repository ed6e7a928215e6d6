// The two clocks of a simulated node. The monotonic clock may run fast or slow, and the node's timers follow that
// clock. The wall clock runs at the same rate, but may also be off by any amount, and may jump.
//
// Not modelled: leap seconds, and a monotonic clock that stops while the machine is suspended. The monotonic clock
// keeps running while the node is paused, as it does under SIGSTOP.
#pragma once

#include <cstdint>

#include "node/base/time.h"

namespace harness::sim {

class Clock {
 public:
  // The wall time at which every simulation starts: 2023-11-14.
  static constexpr node::WallTime kEpoch = std::chrono::seconds(1'700'000'000);

  // Returns the reading of this node's monotonic clock at simulation time `now`.
  node::Instant monotonic(node::Instant now) const { return shown_ + scaled(now - since_); }
  node::WallTime wall(node::Instant now) const {
    return kEpoch + std::chrono::duration_cast<node::WallTime>(monotonic(now)) + skew(now);
  }
  // Returns the simulation time at which this node's monotonic clock will read `shown`, rounded up.
  node::Instant when(node::Instant shown) const {
    const node::Duration wanted = shown - shown_;
    if (drift_ppm_ == 0) return since_ + wanted;
    return since_ + wanted - part(wanted, drift_ppm_, kMillion + drift_ppm_) + kRounding;
  }

  // Puts the wall clock ahead by `skew` from now on. With a `strobe_period`, the clock alternates between skewed and
  // correct, for one period each.
  void set_skew(std::chrono::milliseconds skew, std::chrono::milliseconds strobe_period = {}) {
    skew_ = skew;
    strobe_period_ = strobe_period;
  }
  int64_t drift() const { return drift_ppm_; }
  // From now on the clock runs fast by `ppm` parts per million, or slow if `ppm` is negative.
  void set_drift(node::Instant now, int64_t ppm) {
    shown_ = monotonic(now);
    since_ = now;
    drift_ppm_ = ppm;
  }

 private:
  static constexpr int64_t kMillion = 1'000'000;
  static constexpr node::Duration kRounding{2};
  // Computes duration * share / whole without forming the product, which would overflow 64 bits after some hours.
  static node::Duration part(node::Duration duration, int64_t share, int64_t whole) {
    return node::Duration(duration.count() / whole * share + duration.count() % whole * share / whole);
  }
  node::Duration scaled(node::Duration real) const { return real + part(real, drift_ppm_, kMillion); }
  std::chrono::milliseconds skew(node::Instant now) const {
    const bool is_right = strobe_period_.count() > 0 && (now - since_) / strobe_period_ % 2 == 1;
    return is_right ? std::chrono::milliseconds(0) : skew_;
  }

  node::Instant since_{0};
  node::Instant shown_{0};
  int64_t drift_ppm_ = 0;
  std::chrono::milliseconds skew_{0};
  std::chrono::milliseconds strobe_period_{0};
};

}  // namespace harness::sim
