// How many bytes of records one node may have in flight to another in the background. Records move in batches, whether
// they are pushed (handoff/handoff.h) or fetched (antientropy/fetcher.h), and a batch begins only after the previous
// one was answered. A batch has at least one record.
//
// The window adapts to the link, so that requests wait only briefly behind a batch. It is halved after a batch that
// took kMaxDelay longer than the smallest ones do, and is doubled after any other full batch.
#pragma once

#include <algorithm>

#include "node/options.h"

namespace node {

class Window {
 public:
  size_t bytes(const Limits& limits) const { return std::min(bytes_, limits.batch_bytes); }
  void on_sent(Instant now) { sent_ = now; }
  void on_answered(Instant now, bool was_full) {
    const Duration took = now - sent_;
    if (bytes_ == kMinBytes || took < round_trip_) round_trip_ = took;
    if (took > round_trip_ + kMaxDelay) {
      bytes_ /= 2;
    } else if (was_full && bytes_ < Limits{}.batch_bytes) {
      bytes_ *= 2;
    }
  }

 private:
  static constexpr size_t kMinBytes = 8u << 10;
  static constexpr Duration kMaxDelay = std::chrono::milliseconds(100);

  size_t bytes_ = kMinBytes;
  Instant sent_{0};
  Duration round_trip_{0};
};

}  // namespace node
