// Shrinks a failing schedule: removes lines, then simplifies the remaining ones, as long as the run still fails in
// the same class (Zeller, Hildebrandt: Simplifying and Isolating Failure-Inducing Input, TSE 2002).
//
// This works well because lines are nearly independent. The latency of a message is a hash of that message
// (sim/world.h), and an operation gets its context only when it is executed. So removing a line mostly leaves the rest
// of the run unchanged.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <string>
#include <tl/expected.hpp>

#include "harness/search/fuzz/play.h"
#include "harness/settings/settings.h"

namespace harness {

// Does a run of these settings (with a schedule) still fail in the class that is looked for?
using StillFails = std::function<bool(const RunSettings&)>;

struct Shrunk {
  RunSettings settings;  // the run's settings, with the small schedule
  size_t lines_before = 0;
  size_t lines_after = 0;
  int runs = 0;  // how many candidates were run
  std::chrono::nanoseconds time{0};
  bool unfinished = false;  // shrinking reached its limit of time or runs while the schedule was still long
};

struct ShrinkOptions {
  int most_runs = 20'000;
  std::chrono::milliseconds most_time{30'000};
  std::string suspect = {};                         // the key that the checker named, or empty
  std::vector<nemesis::OperationEvent> proof = {};  // the operations that contradict each other
  RunSettings usual = {};                           // the target's defaults, which the shrinker tries to return to
};

// `failing` has a schedule, and fails. `progress` is called whenever a smaller run is found.
Shrunk shrink(const RunSettings& failing, const StillFails& still_fails, const ShrinkOptions& options,
              const std::function<void(const Shrunk& so_far)>& progress);

// The lines of a schedule: operations and faults.
size_t lines_of(const nemesis::Schedule& schedule);

}  // namespace harness
