// The two kinds of time: monotonic and wall clock. The node's state machine (node.h) gets both as inputs, and never
// reads a clock itself.
#pragma once

#include <chrono>

namespace node {

using Duration = std::chrono::nanoseconds;
// Time since an arbitrary start. It never goes back, and all timers use it.
using Instant = std::chrono::nanoseconds;
// Wall clock time since 1970. It may jump, so it does not decide the order of writes, except under last-write-wins.
using WallTime = std::chrono::microseconds;

}  // namespace node
