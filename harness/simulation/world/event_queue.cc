#include "harness/simulation/world/event_queue.h"

#define XXH_INLINE_ALL
#include <xxhash.h>

#include <algorithm>
#include <cassert>

namespace harness::sim {

EventQueue::Timer::Timer(EventQueue& queue, Call call, uint16_t rank) : queue_(queue) {
  assert(rank < kRankOfEvents && "timers run before the other events of their moment");
  if (queue.free_timers_.empty()) {
    index_ = queue.timers_.size();
    queue.timers_.emplace_back();
  } else {
    index_ = queue.free_timers_.back();
    queue.free_timers_.pop_back();
  }
  queue.timers_[index_] = {rank, kDisarmed, std::move(call)};
}

EventQueue::Timer::~Timer() {
  disarm();
  queue_.timers_[index_].call = nullptr;
  queue_.free_timers_.push_back(index_);
}

void EventQueue::Timer::arm(Duration delay) {
  TimerState& state = queue_.timers_[index_];
  Due due = queue_.make_entry(queue_.now_ + delay, state.rank);
  due.timer = index_;
  state.order = due.order;
  queue_.push(due);
}

void EventQueue::schedule(Instant at, Event& event) {
  Due due = make_entry(at, kRankOfEvents);
  due.event = &event;
  push(due);
}

EventQueue::Due EventQueue::make_entry(Instant at, uint16_t rank) {
  assert(entries_ >> kRankShift == 0 && "the number of an entry leaves its rank as it is");
  return {std::max(at, now_), uint64_t{rank} << kRankShift | entries_++, {}};
}

void EventQueue::push(const Due& due) {
  constexpr std::chrono::milliseconds kSoon{10};
  (due.at - now_ <= kSoon ? soon_ : later_).push(due);
}

bool EventQueue::advance(Instant until) {
  Heap& heap = first_is_soon() ? soon_ : later_;
  if (heap.empty() || heap.top().at > until) {
    now_ = std::max(now_, until);
    return false;
  }
  const Due due = heap.top();
  heap.pop();
  run(due);
  return true;
}

void EventQueue::run(const Due& due) {
  assert(due.at >= now_ && "time never runs backwards, and skips no event");
  now_ = due.at;
  if (due.order >> kRankShift == kRankOfEvents) return due.event->happen();
  const TimerState& timer = timers_[due.timer];
  if (timer.order != due.order) return;
  assert(timer.call && "a destroyed timer does not fire");
  const Call call = timer.call;  // a copy, because the call may destroy its timer
  call();
}

bool EventQueue::await(const std::function<bool()>& condition, Duration limit) {
  const Instant end = now_ + limit;
  while (!condition()) {
    if (!advance(end)) return condition();
  }
  return true;
}

void EventQueue::run_for(Duration time) {
  await([] { return false; }, time);
}

void EventQueue::write_trace(const char* what, std::initializer_list<uint64_t> facts) const {
  std::string line = std::to_string(now_.count()) + " " + what;
  for (const uint64_t fact : facts) line += " " + std::to_string(fact);
  tracer_(line);
}

uint64_t fingerprint(std::string_view bytes) { return XXH3_64bits(bytes.data(), bytes.size()); }

}  // namespace harness::sim
