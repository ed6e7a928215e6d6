#include "harness/virtual_time/stalls.h"

#include <sys/syscall.h>

#include <algorithm>
#include <bit>
#include <utility>

#include "harness/virtual_time/launch.h"

namespace harness::vtime {
namespace {

// From 0.1 ms to `longest`. Each doubling of the length is about as likely as any other.
Nanos length_of_stall(uint64_t drawn, Nanos longest) {
  constexpr Nanos kShortest = std::chrono::microseconds(100);
  sim::Random random(drawn);
  const auto doublings = static_cast<uint64_t>(std::bit_width(static_cast<uint64_t>(longest / kShortest)));
  const int64_t half = longest.count() >> (1 + random.below(doublings));
  return std::max(kShortest, Nanos(half + static_cast<int64_t>(random.below(static_cast<uint64_t>(half)))));
}

}  // namespace

void Stalls::set(std::optional<StallRule> rule) {
  rule_ = rule;
  if (!rule) scheduler_.end_stalls();
}

uint64_t Stalls::key() {
  const uint64_t current = sim::draw(seed_, {static_cast<uint64_t>(scheduler_.now / std::chrono::milliseconds(1))});
  if (std::exchange(key_, current) != current) counted_.clear();
  return key_;
}

std::optional<Stalls::Chosen> Stalls::choose(long call, bool is_after) {
  const uint64_t now = key(), kind = ClockPage::kMoments + 2 * static_cast<uint64_t>(call) + (is_after ? 1 : 0);
  const uint64_t drawn = sim::draw(now, {kind, ++counted_[kind]});
  return rule_ && rule_->moments.has(drawn) ? std::optional(Chosen{call, drawn}) : std::nullopt;
}

Wait Stalls::hold(const Thread& thread, uint64_t drawn, const std::string& moment, Frame frame) {
  const Nanos length = length_of_stall(drawn, rule_.value().longest);
  const auto describe = [&] {
    return Stall::Description{name_thread_(thread), moment, callers_.own_function(thread.tracee, frame)};
  };
  extension_->note_stall({scheduler_.now, length, describe});
  scheduler_.end_stretched_sleeps();
  return {.what = Wait::For::kStall, .until = scheduler_.now + length};
}

std::optional<Outcome> Stalls::on_request(const Call& call) {
  const uint64_t moment = call.tracee.argument(0) - ClockPage::kStallRequest;
  if (call.tracee.call() != SYS_sched_yield || moment >= ClockPage::kMoments) return std::nullopt;
  call.tracee.set_argument(0, 0);  // or a later sched_yield() might find the request still in its register
  call.tracee.answer(0);
  return call.park(hold(call.thread, call.tracee.argument(1),
                        moment == ClockPage::kAfterUnlock ? "after it releases a mutex" : "after it reads the clock",
                        Frame::above(call.tracee, call.tracee.argument(2))));
}

Outcome Stalls::around(const Call& call, const std::function<Outcome()>& handle) {
  const bool is_repeated = std::exchange(call.thread.was_stalled_before_call, false);
  if (!rule_) return handle();
  if (const std::optional<Outcome> outcome = on_request(call)) return *outcome;
  const long number = call.tracee.call();
  const Frame frame = Frame::of(call.tracee);
  if (const auto chosen = is_repeated ? std::nullopt : choose(number, false)) {
    call.thread.was_stalled_before_call = true;
    return call.repeat_after(hold(call.thread, chosen->drawn, "before " + name_of_call(number), frame));
  }
  const Outcome outcome = handle();
  const bool will_repeat = call.tracee.registers.rip != frame.code;
  if (will_repeat) return outcome;
  if (outcome != Outcome::kAnswered) {
    call.thread.unfinished_call = number;
  } else if (const auto chosen = choose(number, true)) {
    return call.park(hold(call.thread, chosen->drawn, "after " + name_of_call(number), frame));
  }
  return outcome;
}

void Stalls::resume(Thread& thread, int signal) {
  if (volatile ClockPage* page = thread.process->clock.get()) {
    page->stall_parts = rule_ ? rule_->moments.of : 0;
    page->stall_part = rule_ ? rule_->moments.part : 0;
    if (rule_ && page->stall_key != key()) {
      page->stall_key = key_;
      for (volatile uint64_t& count : page->moments_counted) count = 0;
    }
  }
  const long call = std::exchange(thread.unfinished_call, -1);
  at_return_ = rule_ && call >= 0 ? choose(call, true) : std::nullopt;
  at_return_ ? thread.tracee.resume_to_call_boundary(signal) : thread.tracee.resume(signal);
}

// A negative result may be the kernel's code for a restart, which must not wait. The entry of a call shows one too: the
// thread gets there if its handler has already run it to the exit.
Outcome Stalls::on_call_boundary(Thread& thread) {
  if (!at_return_ || static_cast<long>(thread.tracee.registers.rax) < 0) return Outcome::kPassed;
  scheduler_.park(thread,
                  hold(thread, at_return_->drawn, "after " + name_of_call(at_return_->call), Frame::of(thread.tracee)));
  return Outcome::kLeft;
}

}  // namespace harness::vtime
