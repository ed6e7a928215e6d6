// Wrappers around libevent: the single-threaded loop, and owning pointers for its events.
#pragma once

#include <event2/event.h>

#include <chrono>
#include <functional>
#include <memory>

#include "node/runtime/fd.h"

namespace node {

struct FreeEvent {
  void operator()(event* e) const { event_free(e); }
};
using EventPtr = std::unique_ptr<event, FreeEvent>;

struct FreeLoop {
  void operator()(event_base* base) const { event_base_free(base); }
};
using LoopPtr = std::unique_ptr<event_base, FreeLoop>;

// Creates a loop without locks. Other threads may reach it only through a Wakeup.
LoopPtr make_loop();

inline timeval to_timeval(std::chrono::nanoseconds time) {
  const auto us = std::chrono::duration_cast<std::chrono::microseconds>(time).count();
  return {static_cast<time_t>(us / 1'000'000), static_cast<suseconds_t>(us % 1'000'000)};
}

// Wakes the loop from another thread or from a signal handler.
class Wakeup {
 public:
  explicit Wakeup(event_base* base);
  void ring() const;  // wakes the loop; safe in a signal handler; several calls may cause only one wake-up

 private:
  Fd fd_;
  EventPtr event_;
};

}  // namespace node
