// Limits the bandwidth of anti-entropy, handoff and transfer, so that they yield to clients' requests (Dynamo §6.5).
//
// It is a token bucket of bytes. After every time window in which more than 1 % of the requests were slow, the fill
// rate is halved, down to kFloor. After any other window the rate grows by half, up to kCeiling.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>

#include "node/base/time.h"

namespace node {

class Background {
 public:
  static constexpr size_t kFloor = 1u << 20;  // the lowest rate limit, in bytes per second
  static constexpr size_t kCeiling = 64u << 20;
  static constexpr Duration kWindow = std::chrono::milliseconds(100);
  static constexpr Duration kSlow = std::chrono::milliseconds(20);

  // Records the latency of a client's request, including its time in the queue.
  void served(Duration took) {
    ++requests_;
    slow_ += took > kSlow;
  }
  void refused(uint64_t requests) {
    requests_ += requests;
    slow_ += requests;
  }
  // Whether `bytes` may be sent now; if so, takes that many bytes from the token bucket. The bucket may go into debt,
  // so that even a large record is sent eventually.
  bool may(Instant now, size_t bytes) {
    refill(now);
    if (level_ <= 0) return false;
    level_ -= static_cast<int64_t>(bytes);
    return true;
  }
  // Called periodically, so that the rate recovers even while nothing is sent.
  void tick(Instant now) { refill(now); }
  size_t rate() const { return rate_; }  // the current limit, in bytes per second

 private:
  void refill(Instant now) {
    if (now - filled_ < kWindow && filled_ >= Instant{0}) return;
    const bool pressed = slow_ * 100 > requests_;
    rate_ = pressed ? std::max(kFloor, rate_ / 2) : std::min(kCeiling, rate_ + rate_ / 2);
    requests_ = slow_ = 0;
    // Unused bytes do not carry over to the next window, since they would allow a burst.
    const auto share = static_cast<int64_t>(rate_ / 10);
    level_ = std::min(level_ + share, share);
    filled_ = now;
  }

  size_t rate_ = kCeiling;
  int64_t level_ = 0;
  Instant filled_{-1};
  uint64_t requests_ = 0;
  uint64_t slow_ = 0;
};

}  // namespace node
