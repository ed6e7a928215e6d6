// Decides when a client sends its next operation in a run with a fixed rate. Send times form a Poisson process. They do
// not depend on response times, so a slow store does not get less load.
#pragma once

#include <chrono>

#include "harness/base/loop.h"
#include "workloads/workload.h"

namespace harness {

class Pacer {
 public:
  // `rate` is the total number of operations per second over all `clients`. 0 means no limit.
  Pacer(double rate, int clients);

  // Returns when the next operation is due, given that the last one was due at `previous`. A client that has fallen
  // behind catches up by at most kCatchUp, so that an outage is not followed by a burst. Uses integer arithmetic, so
  // the times are the same with every compiler and library.
  SteadyClock::time_point next(SteadyClock::time_point previous, SteadyClock::time_point now,
                               workloads::Random& random) const;

  static constexpr std::chrono::milliseconds kCatchUp{100};

 private:
  std::chrono::nanoseconds mean_{0};  // the mean time between two operations of one client; 0: no pacing
};

}  // namespace harness
