// Shrinks a failing schedule: removes lines, then simplifies the remaining ones, as long as the run still fails in the
// same way (Zeller, Hildebrandt: Simplifying and Isolating Failure-Inducing Input, TSE 2002).
//
// This works well because removing a line mostly leaves the rest of the run unchanged. A message's latency is computed
// from a hash of that message (sim/world.h), and an operation gets its causal context only when it is executed.
#pragma once

#include <chrono>
#include <cstdint>
#include <expected>
#include <functional>
#include <string>

#include "checkers/history.h"
#include "harness/settings/settings.h"

namespace harness {

// Runs the given settings, which include a schedule. Returns true if the run still shows the original class of failure.
using StillFails = std::function<bool(const RunSettings&)>;

struct ShrinkCounts {
  size_t lines_before = 0;
  size_t lines_after = 0;
  int runs = 0;  // how many candidates were run
  std::chrono::nanoseconds time{0};
  // Shrinking was interrupted, or reached its limit of time or runs while the schedule was still long.
  bool unfinished = false;
  bool interrupted = false;
};

struct Shrunk : ShrinkCounts {
  RunSettings settings;  // the run's settings, with the shrunk schedule
};

struct ShrinkOptions {
  int most_runs = 20'000;
  std::chrono::milliseconds most_time{30'000};
  std::string suspect = {};                         // the key that the checker named, or empty
  std::vector<nemesis::OperationEvent> proof = {};  // the operations that the checker cited as evidence
  std::vector<Millis> episodes = {};                // when each begins, if a search has generated the run from episodes
  RunSettings usual = {};                           // the default settings; the shrinker tries to restore them
  // The store has declared its time to settle. With less it may seem to fail, whatever the schedule.
  bool keeps_convergence_limit = false;
  int min_nodes = 1;           // the store's guarantees do not hold for fewer nodes
  bool runs_are_slow = false;  // there is time for about a hundred runs, and a shorter run costs less
  std::vector<nemesis::FaultEvent> actual_faults = {};  // see at_their_actual_times()
  std::optional<Millis> failed_at = {};                 // when the failure showed, which may be after the main phase
  bool is_outage = false;                               // the failure is that the store does not work
};

// The command of a custom fault is repeated until it succeeds, so it may have waited for the end of other faults. Moves
// its line to the time of that success, so that those others can be removed.
std::vector<nemesis::FaultEvent> at_their_actual_times(std::vector<nemesis::FaultEvent> faults,
                                                       const checkers::History& history);

// `failing` has a schedule, and fails. Only legal candidates are run (legal.h). `progress` is called at the start, and
// whenever a smaller run is known to fail. After ctrl-C the result is the last of these runs.
Shrunk shrink(const RunSettings& failing, const StillFails& still_fails, const ShrinkOptions& options,
              const std::function<void(const Shrunk& so_far)>& progress);

// Returns the number of lines in a schedule, counting both operations and faults.
size_t lines_of(const nemesis::Schedule& schedule);

}  // namespace harness
