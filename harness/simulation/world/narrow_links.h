// The links of the simulated network that have a limited bandwidth. Each sends its messages one after the other, and
// queues the rest without a limit, as a sender's buffers and TCP together would.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <set>
#include <utility>

#include "harness/simulation/world/event_queue.h"

namespace harness::sim {

class NarrowLinks {
 public:
  using Direction = std::pair<int, int>;  // from, to
  struct Message {
    size_t bytes = 0;
    uint64_t payload = 0;          // identifies what it carries, for copies_of()
    std::function<void()> depart;  // is called when its last byte has been sent
  };

  explicit NarrowLinks(EventQueue& queue) : queue_(queue) {}

  // From now on exactly these directions have this bandwidth. All messages that have waited so far leave at once.
  void set(const std::set<Direction>& directions, int kilobits_per_second);
  bool has(Direction direction) const { return links_.contains(direction); }
  void send(Direction direction, Message message);
  size_t copies_of(Direction direction, uint64_t payload) const;      // among the messages that wait
  void disconnect(int node);                                          // drops the messages that wait, from it and to it
  uint64_t take_throttled() { return std::exchange(throttled_, 0); }  // the number of messages since the last call

 private:
  struct Link {
    Link(NarrowLinks& links, Direction direction)
        : timer(links.queue_, [&links, direction] { links.on_sent(direction); }) {}

    EventQueue::Timer timer;  // fires when the first message has been sent
    std::deque<Message> waiting;
  };
  void begin_first(Link& link) const;
  void on_sent(Direction direction);

  EventQueue& queue_;
  std::map<Direction, Link> links_;
  int64_t kilobits_per_second_ = 1;
  uint64_t throttled_ = 0;
};

}  // namespace harness::sim
