// The core's timers. They fire in order of time; timers with equal times fire in the order in which they were added.
#pragma once

#include <array>
#include <cstdint>
#include <deque>
#include <functional>
#include <queue>
#include <vector>

#include "node/base/time.h"

namespace node {

struct Timer {
  enum class Kind {
    kHeartbeat,
    kGossip,
    kAntiEntropy,
    kReconcile,
    kHandoff,
    kReap,
    kReapMore,
    kTransfer,
    kHintTimeout,
    kRequestDeadline,
    kTestHook,
  };
  Kind kind = Kind::kHeartbeat;
  // The timer's argument: a peer's index for kReconcile, a request's id for kHintTimeout and kRequestDeadline.
  uint64_t request = 0;
};

// Nearly all timers belong to requests, and those of one kind mostly have the same delay. So they are appended to a
// sorted queue of their kind, in constant time. The other timers, and those that come out of order, go into a heap.
class Timers {
 public:
  void add(Instant at, Timer timer) {
    const Entry entry{at, added_++, timer};
    const bool is_deadline = timer.kind == Timer::Kind::kRequestDeadline;
    std::deque<Entry>& queue = queues_[is_deadline];
    if ((is_deadline || timer.kind == Timer::Kind::kHintTimeout) && (queue.empty() || queue.back().at <= at)) {
      queue.push_back(entry);
    } else {
      heap_.push(entry);
    }
    if (first_ > entry) first_ = entry;
  }
  bool empty() const { return first_.at == Instant::max(); }
  Instant next() const { return first_.at; }
  Timer pop() {
    const Entry due = first_;
    if (!heap_.empty() && heap_.top().order == due.order) {
      heap_.pop();
    } else {
      queues_[due.timer.kind == Timer::Kind::kRequestDeadline].pop_front();
    }
    first_ = heap_.empty() ? Entry{} : heap_.top();
    for (const std::deque<Entry>& queue : queues_) {
      if (!queue.empty() && first_ > queue.front()) first_ = queue.front();
    }
    return due.timer;
  }

 private:
  struct Entry {
    Instant at = Instant::max();
    uint64_t order = 0;
    Timer timer;
    bool operator>(const Entry& other) const { return at != other.at ? at > other.at : order > other.order; }
  };

  std::array<std::deque<Entry>, 2> queues_;  // of hint timeouts, and of deadlines
  std::priority_queue<Entry, std::vector<Entry>, std::greater<>> heap_;
  Entry first_;  // a copy of the earliest of all
  uint64_t added_ = 0;
};

}  // namespace node
