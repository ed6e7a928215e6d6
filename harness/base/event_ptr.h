// Owns an event of libevent.
#pragma once

#include <event2/event.h>

#include <memory>

namespace harness {

struct FreeEvent {
  void operator()(event* e) const { event_free(e); }
};
using EventPtr = std::unique_ptr<event, FreeEvent>;

}  // namespace harness
