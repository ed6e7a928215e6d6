// The library that shows a node its simulated clocks on a machine that cannot trace programs (preloaded_clocks.h). It
// replaces the functions of the C library that read a clock, or wait for a reading of one. Waits last their real time.
// It is linked without any library, so that it fits the node's C library.
#include <dlfcn.h>
#include <linux/futex.h>
#include <sys/mman.h>
#include <sys/syscall.h>

#include <cstdint>

#include "harness/simulation/maelstrom/shown_clocks.h"
#include "harness/virtual_time/clock_page.h"

using harness::maelstrom::ShownClocks;
using harness::vtime::ClockPage;
using harness::vtime::is_wall_clock;

// The system's headers are left out, because they declare the replaced functions in ways that vary.
extern "C" char* getenv(const char* name);
extern "C" int atoi(const char* text);

namespace {

constexpr int64_t kSecond = 1'000'000'000;
constexpr int kRealTime = 0, kMonotonic = 1, kAbsolute = 1;

struct Time {  // timespec, and timeval
  long seconds, fraction;
};

// Calls the function of this name that the library replaces.
template <class Result, class... Arguments>
Result original(const char* name, Arguments... arguments) {
  return reinterpret_cast<Result (*)(Arguments...)>(dlsym(RTLD_NEXT, name))(arguments...);
}

// An allocator may make a system call while dlsym() waits for it, so this one is looked up only once.
long real_call(long number, long a, long b, long c = 0, long d = 0, long e = 0, long f = 0) {
  static long (*function)(long, ...) = nullptr;
  if (function == nullptr) function = reinterpret_cast<decltype(function)>(dlsym(RTLD_NEXT, "syscall"));
  return function(number, a, b, c, d, e, f);
}

int64_t nanos_of(const Time& time) { return time.seconds * kSecond + time.fraction; }
Time time_of(int64_t nanos) { return {nanos / kSecond, nanos % kSecond}; }

int64_t real_reading(int clock) {
  Time time{};
  real_call(SYS_clock_gettime, clock, reinterpret_cast<long>(&time));
  return nanos_of(time);
}

const volatile ShownClocks* shown = nullptr;
int64_t last_reading = 0;

[[gnu::constructor]] void map_clocks() {
  const char* descriptor = getenv(ShownClocks::kVariable);
  if (descriptor == nullptr) return;
  void* page = mmap(nullptr, sizeof(ShownClocks), PROT_READ, MAP_SHARED, atoi(descriptor), 0);
  if (page != MAP_FAILED) shown = static_cast<ShownClocks*>(page);
}

// Clocks of processor time stay real.
bool is_simulated(int clock) { return shown != nullptr && clock >= 0 && clock != 2 && clock != 3; }

int64_t reading(int clock) {
  if (!is_simulated(clock)) return real_reading(clock);
  const int64_t released_at = shown->released_at;
  const int64_t now = shown->monotonic + (released_at == 0 ? 0 : real_reading(kMonotonic) - released_at);
  int64_t last = __atomic_load_n(&last_reading, __ATOMIC_RELAXED), next = 0;
  do {
    next = (now > last ? now : last) + ClockPage::kReadingTime;
  } while (!__atomic_compare_exchange_n(&last_reading, &last, next, true, __ATOMIC_RELAXED, __ATOMIC_RELAXED));
  return next + (is_wall_clock(clock) ? shown->wall_offset : 0);
}

// The real time that is as far away as the simulated `deadline`.
Time real_deadline(int clock, const Time& deadline) {
  constexpr long kNever = 4'000'000'000;
  if (!is_simulated(clock) || deadline.seconds > kNever) return deadline;
  const int64_t left = nanos_of(deadline) - reading(clock);
  return time_of(real_reading(clock) + (left > 0 ? left : 0));
}

}  // namespace

extern "C" {

int clock_gettime(int clock, Time* time) {
  if (!is_simulated(clock)) return static_cast<int>(real_call(SYS_clock_gettime, clock, reinterpret_cast<long>(time)));
  *time = time_of(reading(clock));
  return 0;
}

int gettimeofday(Time* time, void* /*zone*/) {
  const Time now = time_of(reading(kRealTime));
  if (time != nullptr) *time = {now.seconds, now.fraction / 1000};
  return 0;
}

long time(long* copy) {
  const long now = reading(kRealTime) / kSecond;
  if (copy != nullptr) *copy = now;
  return now;
}

int timespec_get(Time* time, int base) {
  *time = time_of(reading(kRealTime));
  return base;
}

int clock_nanosleep(int clock, int flags, const Time* time, Time* left) {
  const Time real = (flags & kAbsolute) != 0 ? real_deadline(clock, *time) : *time;
  return original<int>("clock_nanosleep", clock, flags, &real, left);
}

int sem_clockwait(void* semaphore, int clock, const Time* deadline) {
  const Time real = real_deadline(clock, *deadline);
  return original<int>("sem_clockwait", semaphore, clock, &real);
}

int sem_timedwait(void* semaphore, const Time* deadline) { return sem_clockwait(semaphore, kRealTime, deadline); }

int pthread_cond_clockwait(void* condition, void* mutex, int clock, const Time* deadline) {
  const Time real = real_deadline(clock, *deadline);
  return original<int>("pthread_cond_clockwait", condition, mutex, clock, &real);
}

// A condition does not reveal its clock, but the two clocks are decades apart.
int pthread_cond_timedwait(void* condition, void* mutex, const Time* deadline) {
  constexpr long kDecades = 1'000'000'000;
  return pthread_cond_clockwait(condition, mutex, deadline->seconds > kDecades ? kRealTime : kMonotonic, deadline);
}

// The standard libraries of Rust and C++ wait for deadlines through this function.
long syscall(long number, long a, long b, long c, long d, long e, long f) {
  if (number == SYS_clock_gettime) return clock_gettime(static_cast<int>(a), reinterpret_cast<Time*>(b));
  const auto operation = static_cast<int>(b);
  if (number != SYS_futex || (operation & FUTEX_CMD_MASK) != FUTEX_WAIT_BITSET || d == 0)
    return real_call(number, a, b, c, d, e, f);
  const int clock = (operation & FUTEX_CLOCK_REALTIME) != 0 ? kRealTime : kMonotonic;
  const Time real = real_deadline(clock, *reinterpret_cast<const Time*>(d));
  return real_call(number, a, b, c, reinterpret_cast<long>(&real), e, f);
}
}
