// The core's timers. They fire in order of time; timers with equal times fire in the order in which they were added.
#pragma once

#include <array>
#include <cstdint>
#include <deque>
#include <iterator>

#include "node/base/time.h"

namespace node {

struct Timer {
  enum class Kind {
    kHeartbeat,
    kGossip,
    kAntiEntropy,
    kReconcile,
    kHandoff,
    kRecovery,
    kReap,
    kTransfer,
    kHintTimeout,
    kRequestDeadline,
    kTestHook,
  };
  static constexpr size_t kKinds = 11;
  Kind kind = Kind::kHeartbeat;
  // The timer's argument: a peer's index for kReconcile, a request's id for kHintTimeout and kRequestDeadline.
  uint64_t request = 0;
};

// Keeps one sorted queue per kind of timer. Timers of one kind mostly have the same delay, so adding one is nearly
// always an append, even with thousands of request timers pending.
class Timers {
 public:
  void add(Instant at, Timer timer) {
    const auto kind = static_cast<size_t>(timer.kind);
    std::deque<Entry>& queue = queues_[kind];
    auto place = queue.end();
    while (place != queue.begin() && at < std::prev(place)->at) --place;
    queue.insert(place, {at, next_++, timer});
    if (first_ == Timer::kKinds || at < queues_[first_].front().at) first_ = kind;
  }
  bool empty() const { return first_ == Timer::kKinds; }
  Instant next() const { return queues_[first_].front().at; }
  Timer pop() {
    std::deque<Entry>& queue = queues_[first_];
    Timer timer = queue.front().timer;
    queue.pop_front();
    first_ = find_first();
    return timer;
  }

 private:
  struct Entry {
    Instant at{0};
    uint64_t order = 0;
    Timer timer;
  };
  size_t find_first() const {
    size_t best = Timer::kKinds;
    for (size_t i = 0; i < queues_.size(); ++i) {
      if (queues_[i].empty()) continue;
      const Entry& entry = queues_[i].front();
      bool earlier = best == Timer::kKinds || entry.at < queues_[best].front().at ||
                     (entry.at == queues_[best].front().at && entry.order < queues_[best].front().order);
      if (earlier) best = i;
    }
    return best;
  }

  std::array<std::deque<Entry>, Timer::kKinds> queues_;
  uint64_t next_ = 0;
  size_t first_ = Timer::kKinds;  // index of the queue with the earliest timer; kKinds if all queues are empty
};

}  // namespace node
