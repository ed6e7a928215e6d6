// The simulator's queue of timed events.
#pragma once

#include <chrono>
#include <cstdint>
#include <queue>

#include "node/base/time.h"

namespace harness::sim {

// Most events are messages and disk syncs, which are due within milliseconds. Most waiting events are time-outs, which
// are due much later. With a heap for each, the frequent events pass through a heap that is nearly empty.
template <typename Event>
class EventQueue {
 public:
  struct Due {
    node::Instant at;
    uint64_t order;  // breaks ties: the lowest comes first
    Event* event;
    // Reversed, so that the earliest entry tops a heap. It has no branches, which the processor could not predict.
    friend bool operator<(const Due& a, const Due& b) {
      const int64_t first = a.at.count(), second = b.at.count();
      return (first > second) | ((first == second) & (a.order > b.order));
    }
  };

  void push(node::Instant now, const Due& due) { (due.at - now <= kSoon ? soon_ : later_).push(due); }
  bool empty() const { return soon_.empty() && later_.empty(); }
  const Due& first() const { return first_is_soon() ? soon_.top() : later_.top(); }
  Due pop() {
    std::priority_queue<Due>& heap = first_is_soon() ? soon_ : later_;
    const Due due = heap.top();
    heap.pop();
    return due;
  }

 private:
  static constexpr std::chrono::milliseconds kSoon{10};

  bool first_is_soon() const { return later_.empty() || (!soon_.empty() && later_.top() < soon_.top()); }

  std::priority_queue<Due> soon_, later_;
};

}  // namespace harness::sim
