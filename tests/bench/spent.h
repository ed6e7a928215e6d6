// Measures the time and resources that a piece of work uses, for benchmarks.
#pragma once

#include <sys/resource.h>

#include <chrono>
#include <ctime>

namespace harness {

struct Spent {
  double seconds = 0;
  double cpu_seconds = 0;  // processor time of all threads, which other load on the machine hardly affects
};

template <typename Work>
Spent spent_on(const Work& work) {
  const std::clock_t cpu = std::clock();
  const auto begin = std::chrono::steady_clock::now();
  work();
  return {std::chrono::duration<double>(std::chrono::steady_clock::now() - begin).count(),
          static_cast<double>(std::clock() - cpu) / CLOCKS_PER_SEC};
}

// The seconds of processor time used by all child processes that have ended so far, and by their descendants.
inline double processor_seconds_of_children() {
  rusage used{};
  ::getrusage(RUSAGE_CHILDREN, &used);
  const auto seconds_in = [](const timeval& time) {
    return static_cast<double>(time.tv_sec) + static_cast<double>(time.tv_usec) / 1e6;
  };
  return seconds_in(used.ru_utime) + seconds_in(used.ru_stime);
}

}  // namespace harness
