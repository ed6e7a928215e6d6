// What a worker process of a search tells its parent about one seed.
#pragma once

#include <chrono>
#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "checkers/value.h"
#include "harness/base/processor_time.h"
#include "harness/search/fuzz/causes.h"
#include "harness/search/fuzz/coverage.h"
#include "harness/search/fuzz/evidence.h"
#include "harness/search/fuzz/moments.h"
#include "harness/search/fuzz/origin.h"
#include "harness/search/fuzz/play.h"
#include "harness/search/fuzz/swarm.h"

namespace harness {

struct SeedReport {
  enum class Stage {
    kBegun,
    kNaming,  // like kDone, but its failures are unnamed until replays have found the faults that they need
    kDone,
    kFailed,       // the harness failed
    kRefused,      // the nodes cannot be simulated
    kInterrupted,  // a signal asked the worker to stop, and the seed is not finished
  };
  uint64_t seed = 0;
  Stage stage = Stage::kBegun;
  std::string error = {};  // why it failed, or was refused

  // The rest is set only for a seed that is done.
  std::vector<FailureClass> failures = {};  // as in Played
  std::chrono::nanoseconds virtual_time{0};
  ProcessorTimes processor_times = {};
  SearchEvidence evidence = {};
  std::string why_unknown = {};                // empty unless the run gave too little evidence to check some guarantee
  std::string difference = {};                 // how a second run of the seed differed from the first
  std::vector<std::string> crashes = {};       // for each of `failures`: how a user's program ended, or ""
  std::string schedule = {};                   // as it was executed, if it may be the first with one of its failures
  std::vector<Experiment> needed_faults = {};  // for each of `failures`, if replays have named it
  uint64_t work = 0, work_of_replays = 0;      // Played::events of the seed, and of those replays
  SearchCoverage coverage = {};
  std::vector<RunMoment> moments = {};                                               // from which other seeds can go on
  std::vector<std::string> not_tested = {};                                          // what the checkers left out
  std::vector<std::string> injected = {};                                            // injected_nemeses()
  std::vector<std::string> reached = {};                                             // combinations (combinations.h)
  std::vector<std::string> protected_from_removal = {}, protected_from_change = {};  // session/protection.h
};

// Generates and runs one seed. A user's program runs twice if it `is_first`, to warn early about a nondeterministic
// program, and if it adds a class to the failures `seen`, because shrinking needs a repeatable failure. `so_far` gets a
// report of the stage kNaming. Unless it `may_replay`, a failure that looks like an earlier new finding counts as that.
SeedReport run_seed(const SwarmFrame& frame, const SearchStrategy& strategy, uint64_t seed, const SeedOrigin& origin,
                    bool is_first, const EarlierFindings& earlier, bool may_replay, std::set<FailureClass>& seen,
                    const std::function<void(const SeedReport&)>& so_far);

checkers::Value to_value(const SeedReport& report);
SeedReport seed_report_in(const checkers::Value& value);

}  // namespace harness
