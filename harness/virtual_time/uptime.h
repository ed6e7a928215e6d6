// What the monotonic clock of a simulated machine shows when it boots. As on real machines, its readings order neither
// the events of different machines, nor those before and after a reboot.
#pragma once

#include <chrono>
#include <cstdint>

#include "harness/base/random.h"

namespace harness::vtime {

// The amount to add to Clocks::monotonic on a machine that has been up since before the run, for one to eleven days.
// `machine` is a random number that stands for this machine in this run.
constexpr std::chrono::nanoseconds first_origin(uint64_t machine) {
  return std::chrono::days(1) + std::chrono::seconds(sim::draw(machine, {1}) % 864'000);
}

// The amount to add after a reboot at which Clocks::monotonic shows `now`. The clock starts from the same reading
// after each reboot, so it always goes back.
constexpr std::chrono::nanoseconds origin_after_reboot(uint64_t machine, std::chrono::nanoseconds now) {
  return std::chrono::hours(1) + std::chrono::seconds(sim::draw(machine, {2}) % 36'000) -
         std::chrono::floor<std::chrono::milliseconds>(now);
}

}  // namespace harness::vtime
