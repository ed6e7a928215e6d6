#include "harness/hosts/injector/deadlines.h"

#include <fmt/format.h>
#include <linux/futex.h>
#include <sys/syscall.h>

#include <sys/prctl.h>
#include <algorithm>
#include <cerrno>
#include <fstream>
#include <memory>
#include <string>
#include <vector>
#include "harness/base/call_filter.h"

namespace harness::faults {
namespace {

using vtime::Tracee;

constexpr uint64_t kFutexCommand = 0x7f;  // the bits of a futex operation that are not flags
constexpr uint64_t kFutexLockPi2 = 13;    // older headers lack this and the next number
constexpr long kFutexWaitv = 449;

// Reads `text` up to the word `label`, and returns the number after that word. Returns -1 if there is none.
int number_after(std::istream& text, const std::string& label) {
  for (std::string word; text >> word;) {
    if (int number = 0; word == label && text >> number) return number;
  }
  return -1;
}

clockid_t always_realtime(const Tracee&) { return CLOCK_REALTIME; }

clockid_t clock_of_futex(const Tracee& thread) {
  return (thread.argument(1) & FUTEX_CLOCK_REALTIME) != 0 ? CLOCK_REALTIME : CLOCK_MONOTONIC;
}

clockid_t clock_of_timerfd(const Tracee& thread) {
  std::ifstream info(fmt::format("/proc/{}/fdinfo/{}", thread.id(), thread.int_argument(0)));
  return number_after(info, "clockid:");
}

clockid_t clock_of_timer(const Tracee& thread) {
  std::ifstream timers(fmt::format("/proc/{}/timers", thread.id()));
  while (timers && number_after(timers, "ID:") != thread.int_argument(0)) {
  }
  return number_after(timers, "ClockID:");
}

struct WaitingCall {
  long number;
  int deadline;  // the index of the argument that points to the deadline
  clockid_t (*clock)(const Tracee&);
  // The deadline is an absolute time if the system call's flags satisfy (argument(1) & mask) == absolute.
  uint64_t mask = 0;
  uint64_t absolute = 0;
  bool sets_timer = false;  // the argument points to an itimerspec instead of a timespec

  bool is_made_by(const Tracee& thread) const {
    return thread.call() == number && (thread.argument(1) & mask) == absolute;
  }
};

constexpr WaitingCall kWaitingCalls[] = {
    {SYS_futex, 3, clock_of_futex, kFutexCommand, FUTEX_WAIT_BITSET},
    {SYS_futex, 3, clock_of_futex, kFutexCommand, FUTEX_WAIT_REQUEUE_PI},
    {SYS_futex, 3, clock_of_futex, kFutexCommand, kFutexLockPi2},
    {SYS_futex, 3, always_realtime, kFutexCommand, FUTEX_LOCK_PI},
    {kFutexWaitv, 3, [](const Tracee& thread) { return thread.int_argument(4); }},
    {SYS_clock_nanosleep, 2, [](const Tracee& thread) { return thread.int_argument(0); }, TIMER_ABSTIME, TIMER_ABSTIME},
    {SYS_timerfd_settime, 2, clock_of_timerfd, TIMER_ABSTIME, TIMER_ABSTIME, true},
    {SYS_timer_settime, 2, clock_of_timer, TIMER_ABSTIME, TIMER_ABSTIME, true},
    {SYS_mq_timedsend, 4, always_realtime},
    {SYS_mq_timedreceive, 4, always_realtime},
};

// True if a deadline should be translated. False for zero (which disarms a timer), for a time centuries away (which
// means "never"), and for a malformed time (which the kernel must reject).
bool is_ordinary(const timespec& time) {
  constexpr time_t kNever = 4'000'000'000;
  return time.tv_sec >= 0 && time.tv_sec < kNever && time.tv_nsec >= 0 && time.tv_nsec < kNanosPerSecond &&
         to_nanos(time) != 0;
}

// Returns the true time at which the faulty clock will show `deadline`, assuming its skew and drift do not change.
int64_t true_deadline(int64_t deadline, const ClockErrorPage::Reading& reading) {
  const ClockError& error = reading.error;
  const auto wait_from = [&](int64_t shown) {
    constexpr long double kMillion = 1e6;
    return static_cast<int64_t>((deadline - shown) * kMillion / (kMillion + error.drift_millionths));
  };
  int64_t wait = wait_from(error.shown_at(reading.now));
  if (error.strobe_period != 0) {  // the clock jumps periodically, and its next jump may pass the deadline
    const int64_t until_jump = error.strobe_period - (reading.now - error.since) % error.strobe_period;
    wait = std::min(wait, until_jump + std::max<int64_t>(0, wait_from(error.shown_at(reading.now + until_jump))));
  }
  return std::max<int64_t>(1, reading.now + wait);
}

}  // namespace

bool stop_at_deadlines() {
  std::vector<CallRule> rules;
  for (const WaitingCall& call : kWaitingCalls) {
    rules.push_back({call.number, SCMP_ACT_TRACE(0), {{static_cast<unsigned>(call.deadline), SCMP_CMP_NE, 0, 0}}});
    if (call.mask != 0) rules.back().conditions.push_back({1, SCMP_CMP_MASKED_EQ, call.mask, call.absolute});
  }
  for (const long call : {SYS_io_uring_setup, SYS_io_uring_register, SYS_io_uring_enter}) {  // see rings.h
    rules.push_back({call, SCMP_ACT_TRACE(0)});
  }
  const auto filter = compile_filter(rules, SCMP_ACT_ALLOW);
  return filter && prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0 && install_filter(*filter) == 0;
}

std::optional<timespec> in_true_time(const timespec& deadline, clockid_t clock, const ClockErrorPage& page) {
  if (base_clock(clock) < 0 || !is_ordinary(deadline)) return std::nullopt;
  const int64_t translated = true_deadline(to_nanos(deadline), page.read(base_clock(clock), clock_gettime));
  if (translated == to_nanos(deadline)) return std::nullopt;
  return to_timespec(translated);
}

AtReturn translate_deadline(Tracee& thread, const ClockErrorPage& page) {
  const auto* call = std::find_if(std::begin(kWaitingCalls), std::end(kWaitingCalls),
                                  [&thread](const WaitingCall& each) { return each.is_made_by(thread); });
  if (call == std::end(kWaitingCalls)) return nullptr;
  const uint64_t original = thread.argument(call->deadline);
  itimerspec timer = {};
  void* const copy = call->sets_timer ? static_cast<void*>(&timer) : &timer.it_value;
  const size_t size = call->sets_timer ? sizeof timer : sizeof timer.it_value;
  if (!thread.read(original, copy, size)) return nullptr;
  const auto translated = in_true_time(timer.it_value, call->clock(thread), page);
  if (!translated) return nullptr;
  timer.it_value = *translated;
  // The translated deadline goes on the thread's stack, because the original may be read-only or shared. It is placed
  // below the red zone, which a function may use without moving the stack pointer.
  constexpr vtime::Address kRedZone = 128;
  const vtime::Address place = thread.registers.rsp - kRedZone - sizeof timer;
  if (!thread.write(place, copy, size)) return nullptr;
  thread.set_argument(call->deadline, place);
  thread.store_registers();
  // Programs expect a system call to preserve their registers, and an interrupted call is restarted with them.
  return [call, original](Tracee& returned) {
    returned.set_argument(call->deadline, original);
    returned.store_registers();
  };
}

}  // namespace harness::faults
