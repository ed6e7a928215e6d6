// The memory that a supervised process shares with the harness. The vDSO (vdso.cc) reads the time from it.
#pragma once

#include <cstdint>

#include "harness/base/random.h"

namespace harness::vtime {

struct ClockPage {
  // Each clock read advances virtual time by this many nanoseconds, so that a busy-wait for a deadline terminates.
  static constexpr int64_t kReadingTime = 1'000;
  // After this many clock reads without an intercepted system call, the vDSO calls sched_yield() to let other threads
  // run.
  static constexpr uint64_t kReadingsPerYield = 256;

  int64_t monotonic;    // the monotonic clock in nanoseconds when the thread was resumed
  int64_t wall_offset;  // the wall clock minus the monotonic clock
  uint64_t readings;    // clock readings since the thread was resumed; the process writes it

  // The moments for a stall (stalls.h) that need no system call. The process counts them, and reports one that is
  // chosen by calling sched_yield(kStallRequest + moment, its random number, the address of the innermost frame).
  enum Moment : uint8_t { kAfterUnlock, kAfterClockRead, kMoments };
  static constexpr uint64_t kStallRequest = 0x57a1'1ed7'42ea'd500;
  uint64_t stall_key;                  // the seed of those random numbers
  uint32_t stall_part, stall_parts;    // a sim::Share; there are no parts unless threads are being stalled
  uint64_t moments_counted[kMoments];  // since the key has changed

  // Counts a moment. Returns its random number if it is chosen, and else 0.
  uint64_t count(Moment moment) volatile {
    if (stall_parts == 0) return 0;
    moments_counted[moment] = moments_counted[moment] + 1;
    const uint64_t drawn = sim::draw(stall_key, {moment, moments_counted[moment]});
    return sim::Share{stall_part, stall_parts}.has(drawn) ? drawn : 0;
  }
};

// True for CLOCK_REALTIME, CLOCK_REALTIME_COARSE, CLOCK_REALTIME_ALARM and CLOCK_TAI. All other clocks show the
// monotonic time.
constexpr bool is_wall_clock(int clock) { return clock == 0 || clock == 5 || clock == 8 || clock == 11; }

}  // namespace harness::vtime
