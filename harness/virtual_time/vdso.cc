// The code that replaces the kernel's vDSO in a supervised process: clocks are read here, without a system call.
// It is linked by itself (vdso.lds), without any library, and injection.h maps it into the process.
#include <sys/syscall.h>
#include <sys/time.h>

#include <ctime>

#include "harness/virtual_time/clock_page.h"

using harness::vtime::ClockPage;

extern "C" [[gnu::visibility("hidden")]] volatile ClockPage clock_page;

namespace {

constexpr int64_t kSecond = 1'000'000'000;

long system_call(long number, void* first = nullptr, long second = 0) {
  asm volatile("syscall" : "+a"(number) : "D"(first), "S"(second), "d"(0L) : "rcx", "r11", "memory");
  return number;
}

// Lets the supervisor stall the thread if this moment is chosen. It must be inlined into the function that the program
// has called, whose frame it names.
[[gnu::always_inline]] inline void offer_stall(volatile ClockPage& page, ClockPage::Moment moment) {
  const uint64_t drawn = page.count(moment);
  if (drawn == 0) return;
  long number = SYS_sched_yield;
  uint64_t request = ClockPage::kStallRequest + moment;
  asm volatile("syscall"
               : "+a"(number), "+D"(request)
               : "S"(drawn), "d"(__builtin_frame_address(0))
               : "rcx", "r11", "memory");
}

[[gnu::always_inline]] inline int64_t read_clock(int clock) {
  if (clock_page.readings >= ClockPage::kReadingsPerYield) system_call(SYS_sched_yield);
  const uint64_t readings = clock_page.readings + 1;
  clock_page.readings = readings;
  const int64_t offset = harness::vtime::is_wall_clock(clock) ? clock_page.wall_offset : 0;
  const int64_t now = clock_page.monotonic + static_cast<int64_t>(readings) * ClockPage::kReadingTime + offset;
  offer_stall(clock_page, ClockPage::kAfterClockRead);
  return now;
}

}  // namespace

extern "C" {

int __vdso_clock_gettime(int clock, timespec* time) {
  const int64_t now = read_clock(clock);
  *time = {now / kSecond, now % kSecond};
  return 0;
}

int __vdso_gettimeofday(timeval* time, struct timezone* zone) {
  const int64_t now = read_clock(CLOCK_REALTIME);
  if (time != nullptr) *time = {now / kSecond, now % kSecond / 1000};
  if (zone != nullptr) *zone = {};
  return 0;
}

time_t __vdso_time(time_t* copy) {
  const time_t now = read_clock(CLOCK_REALTIME) / kSecond;
  if (copy != nullptr) *copy = now;
  return now;
}

int __vdso_getcpu(unsigned* processor, unsigned* node) {
  if (processor != nullptr) *processor = 0;
  if (node != nullptr) *node = 0;
  return 0;
}

// Overrides std::random_device::_M_getval() of libstdc++ with a version that makes a system call. The original uses a
// CPU instruction, which the supervisor cannot intercept. The override works only in dynamically linked programs, which
// preload this vDSO.
unsigned _ZNSt13random_device9_M_getvalEv(void* /*device*/) {
  unsigned value = 0;
  system_call(SYS_getrandom, &value, sizeof value);
  return value;
}
}
