// The two kinds of time. Both are inputs of the core, which never reads a clock itself.
#pragma once

#include <chrono>

namespace node {

using Duration = std::chrono::nanoseconds;
// Time since an arbitrary start. It never goes back, and all timers use it.
using Instant = std::chrono::nanoseconds;
// Time since 1970. Because this time may jump, it is used to order writes only under last-write-wins.
using WallTime = std::chrono::milliseconds;

}  // namespace node
