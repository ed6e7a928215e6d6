// Virtual time: a queue of timers and other events, and the trace of what they did. Time jumps from one event to the
// next, so nothing ever sleeps.
//
// Events run in the order of their times. Of those that are due at the same time, timers run first, in ascending order
// of their rank. Remaining ties are broken by the order of scheduling. So the same calls always give the same run.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <initializer_list>
#include <queue>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/base/loop.h"
#include "harness/base/random.h"
#include "node/base/time.h"

namespace harness::sim {

using node::Duration;
using node::Instant;

class EventQueue {
 public:
  using Call = std::function<void()>;

  // Fires once each time it is armed. The queue must outlive it. Its own call may destroy it.
  class Timer {
   public:
    Timer(EventQueue& queue, Call call, uint16_t rank = harness::Timer::kLastRank);
    ~Timer();
    Timer(const Timer&) = delete;
    Timer& operator=(const Timer&) = delete;

    void arm(Duration delay);  // replaces an earlier arming; a negative delay counts as 0
    void disarm() { queue_.timers_[index_].order = kDisarmed; }

   private:
    EventQueue& queue_;
    size_t index_;
  };

  // Unlike a timer, an event carries data of its own, and cannot be cancelled.
  class Event {
   public:
    virtual void happen() = 0;

   protected:
    ~Event() = default;
  };
  // The caller keeps `event` alive until it has happened. A time in the past counts as now.
  void schedule(Instant at, Event& event);

  Instant now() const { return now_; }
  // The time of the next event, or Instant::max() if there is none.
  Instant next() const { return soon_.empty() && later_.empty() ? Instant::max() : first_heap().top().at; }
  // Runs the next event that is due by `until`. If there is none, advances to `until`, unless that time has passed, and
  // returns false.
  bool advance(Instant until);
  // Runs events until the condition holds. Returns false if it does not hold within the limit.
  bool await(const std::function<bool()>& condition, Duration limit);
  void run_for(Duration time);

  // ---- The trace
  // Records that something has happened now. Only `facts` go into the hash.
  void note(const char* what, std::initializer_list<uint64_t> facts) {
    hash_ = draw(hash_, facts);
    if (tracer_) write_trace(what, facts);
  }
  // A rolling hash of all notes, by which two runs can be compared.
  uint64_t hash() const { return hash_; }
  // Calls `tracer` with a line of text for each note. If two runs have different hashes, their lines show where they
  // diverge.
  void trace(std::function<void(const std::string& line)> tracer) { tracer_ = std::move(tracer); }

 private:
  struct Due {
    Instant at;
    uint64_t order;  // the rank, then the number of the entry; unique
    union {
      Event* event;  // if the rank is kRankOfEvents
      size_t timer;  // otherwise: an index into timers_
    };
    // Reversed, so that the earliest entry tops a heap. It has no branches, which the processor could not predict.
    friend bool operator<(const Due& a, const Due& b) {
      const int64_t first = a.at.count(), second = b.at.count();
      return (first > second) | ((first == second) & (a.order > b.order));
    }
  };
  using Heap = std::priority_queue<Due>;
  struct TimerState {
    uint16_t rank = 0;
    uint64_t order = 0;  // that of its latest entry; earlier ones stay in the heaps, and do nothing
    Call call;
  };
  static constexpr uint16_t kRankOfEvents = harness::Timer::kLastRank + 1;
  static constexpr int kRankShift = 48;
  static constexpr uint64_t kDisarmed = UINT64_MAX;

  Due make_entry(Instant at, uint16_t rank);
  void push(const Due& due);
  bool first_is_soon() const { return later_.empty() || (!soon_.empty() && later_.top() < soon_.top()); }
  const Heap& first_heap() const { return first_is_soon() ? soon_ : later_; }
  void run(const Due& due);
  void write_trace(const char* what, std::initializer_list<uint64_t> facts) const;

  Instant now_{0};
  // Most events are messages and disk syncs, which are due within milliseconds. Most waiting events are time-outs,
  // which are due much later. With a heap for each, the frequent events pass through a heap that is nearly empty.
  Heap soon_, later_;
  uint64_t entries_ = 0;
  std::vector<TimerState> timers_;
  std::vector<size_t> free_timers_;
  uint64_t hash_ = 0;
  std::function<void(const std::string&)> tracer_;
};

// Turns the bytes of a message, a reply or a record into a fact for EventQueue::note(). It is quicker than
// node::hash64, whose values are stored and so cannot change.
uint64_t fingerprint(std::string_view bytes);

}  // namespace harness::sim
