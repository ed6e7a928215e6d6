// A replacement for the kernel's vDSO, for nodes with clock faults. It gets the true time from the kernel's vDSO, and
// adds the simulated clock error. It is linked without any library, and clock_tracer.h maps it into each process.
#include <sys/time.h>

#include <ctime>

#include "harness/hosts/injector/clock_error.h"

using harness::faults::base_clock;
using harness::faults::ClockErrorPage;

extern "C" {

[[gnu::visibility("hidden")]] extern const ClockErrorPage clock_page;
[[gnu::visibility("hidden")]] extern int (*const kernel_clock_gettime)(clockid_t, timespec*);

[[gnu::visibility("protected")]] int __vdso_clock_gettime(clockid_t clock, timespec* time) {
  if (base_clock(clock) < 0) return kernel_clock_gettime(clock, time);
  const ClockErrorPage::Reading reading = clock_page.read(base_clock(clock), kernel_clock_gettime);
  *time = harness::faults::to_timespec(reading.error.shown_at(reading.now));
  return 0;
}

int __vdso_gettimeofday(timeval* time, struct timezone* zone) {
  timespec now;
  __vdso_clock_gettime(CLOCK_REALTIME, &now);
  if (time != nullptr) *time = {now.tv_sec, now.tv_nsec / 1000};
  if (zone != nullptr) *zone = {};
  return 0;
}

time_t __vdso_time(time_t* copy) {
  timespec now;
  __vdso_clock_gettime(CLOCK_REALTIME, &now);
  if (copy != nullptr) *copy = now.tv_sec;
  return now.tv_sec;
}
}
