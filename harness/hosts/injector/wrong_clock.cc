#include "harness/hosts/injector/wrong_clock.h"

#include <sys/mman.h>
#include <unistd.h>

#include <iterator>
#include <utility>

namespace harness::faults {
namespace {

#if defined(__x86_64__) && defined(__LP64__)
constexpr unsigned char kClockVdso[] = {
#include <clock_vdso_image.inc>
};
#else
constexpr unsigned char kClockVdso[] = {0};  // a placeholder: run_with_clock() fails on this processor
#endif
static_assert(sizeof kClockVdso <= kKernelFunctionAt);

int64_t in_nanos(std::chrono::nanoseconds duration) { return duration.count(); }

ClockError changed_error(const ClockError& old, clockid_t clock, const WrongClock::Setting& setting) {
  timespec time = {};
  clock_gettime(clock, &time);
  const int64_t now = to_nanos(time);
  ClockError error{.since = now, .gained = old.gained_at(now), .drift_millionths = setting.drift_millionths};
  if (clock != CLOCK_REALTIME && clock != CLOCK_TAI) return error;
  if (setting == WrongClock::Setting()) return {};
  error.skew = in_nanos(setting.skew);
  error.strobe_period = in_nanos(setting.strobe_period);
  return error;
}

}  // namespace

std::expected<std::shared_ptr<ClockErrorPage>, std::string> map_clock_errors(const Fd& file) {
  void* page = mmap(nullptr, sizeof(ClockErrorPage), PROT_READ | PROT_WRITE, MAP_SHARED, file.get(), kClockErrorPageAt);
  if (page == MAP_FAILED) return errno_error("mapping the shared memory that holds the clock offset");
  return std::shared_ptr<ClockErrorPage>(static_cast<ClockErrorPage*>(page),
                                         [](ClockErrorPage* own) { munmap(own, sizeof *own); });
}

std::expected<WrongClock, std::string> WrongClock::create() {
  Fd file(memfd_create("wrong-clock", MFD_CLOEXEC));
  if (!file || ftruncate(file.get(), kClockFileSize) != 0 || write(file.get(), kClockVdso, sizeof kClockVdso) < 0) {
    return errno_error("writing the vDSO");
  }
  auto page = map_clock_errors(file);
  if (!page) return std::unexpected(page.error());
  return WrongClock(std::move(file), std::move(*page));
}

bool WrongClock::set(const Setting& setting) {
  if (std::exchange(setting_, setting) == setting) return false;
  __atomic_add_fetch(&page_->version, 1, __ATOMIC_SEQ_CST);
  for (clockid_t clock = 0; clock < std::ssize(page_->errors); ++clock) {
    if (base_clock(clock) == clock) page_->errors[clock] = changed_error(page_->errors[clock], clock, setting);
  }
  __atomic_add_fetch(&page_->version, 1, __ATOMIC_SEQ_CST);
  return true;
}

}  // namespace harness::faults
