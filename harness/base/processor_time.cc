#include "harness/base/processor_time.h"

#include <sys/resource.h>

#include <utility>

namespace harness {
namespace {

thread_local ProcessorTimes accounts;

std::chrono::nanoseconds time_used_by(int who) {
  rusage usage{};
  ::getrusage(who, &usage);
  return std::chrono::seconds(usage.ru_utime.tv_sec + usage.ru_stime.tv_sec) +
         std::chrono::microseconds(usage.ru_utime.tv_usec + usage.ru_stime.tv_usec);
}

}  // namespace

void charge_program(const std::string& account, const std::function<void()>& reap) {
  const auto before = time_used_by(RUSAGE_CHILDREN);
  reap();
  accounts[account].used += time_used_by(RUSAGE_CHILDREN) - before;
  ++accounts[account].starts;
}

ProcessorTimes take_processor_times() {
  static thread_local std::chrono::nanoseconds taken{0};
  const auto before = std::exchange(taken, time_used_by(RUSAGE_SELF));
  if (!accounts.empty()) accounts["harness"].used = taken - before;
  return std::exchange(accounts, {});
}

}  // namespace harness
