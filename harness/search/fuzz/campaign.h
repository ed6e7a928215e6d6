// A fuzzing campaign: runs consecutive seeds in several processes, groups the failures by class, and shrinks one
// failure of each class.
#pragma once

#include <chrono>
#include <cstdint>
#include <expected>
#include <filesystem>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "harness/base/processor_time.h"
#include "harness/search/fuzz/coverage.h"
#include "harness/search/fuzz/evidence.h"
#include "harness/search/fuzz/known.h"
#include "harness/search/fuzz/origin.h"
#include "harness/search/fuzz/play.h"
#include "harness/search/fuzz/run_effects.h"
#include "harness/search/fuzz/seed_set.h"
#include "harness/search/fuzz/strategy.h"
#include "harness/search/fuzz/swarm.h"
#include "harness/search/shrink/shrink.h"

namespace harness {

// The result of shrinking a schedule.
struct Smallest : ShrinkCounts {
  nemesis::Schedule schedule;  // with a header that `harness run --schedule` reads
};

struct FoundClass {
  FailureClass failure;
  SeedSet seeds;            // the seeds that showed this class of failure
  uint64_t first_seed = 0;  // the lowest of `seeds`
  size_t rank = 0;          // the index of this class in Played::failures of the run with seed `first_seed`
  int64_t found_after = 0;  // how many seeds had finished when the class was first seen
  std::optional<Smallest> smallest;
  std::string problem;  // why the failure could not be shrunk, or no further; or empty
  std::filesystem::path folder;
  std::string crash = {};  // how a node of a user's program ended in `first_seed`, with the end of its log
  std::string from = {};   // the origin of `first_seed`, as for --from
  // The whole schedule of that seed, and the faults that naming has left of it. A search.json keeps neither.
  std::string schedule = {};
  std::optional<Experiment> needed_faults = {};
};

// Adds `found` to `all`. If `all` has that class already, the two are joined.
void add_found(std::vector<FoundClass>& all, const FoundClass& found);
// The name of the folder for an element of `all`. Further classes with the same anomaly are numbered.
std::string folder_name(const std::vector<FoundClass>& all, const FoundClass& found);

struct CampaignState {
  int64_t seeds = 0;  // how many seeds have finished
  // How many seeds have finished without a gap, counted from the first seed. For example, 2 if seeds 1, 2 and 4 have
  // finished.
  int64_t consecutive_seeds = 0;
  int64_t failed_seeds = 0;
  SeedSet unknown_seeds;    // the seeds whose verdict is "unknown"
  std::string why_unknown;  // why the verdict is unknown, for one of those seeds
  SearchEvidence evidence;
  std::map<std::string, int64_t> not_tested;  // in how many seeds each thing was left out
  std::map<std::string, int64_t> injected;    // in how many seeds each nemesis injected a fault; "none" counts too
  std::map<std::string, int64_t> reached;     // how many seeds of the built-in store had each combination
  // In how many seeds the nodes tried to remove, or to change, each path outside their data.
  std::map<std::string, int64_t> protected_from_removal, protected_from_change;
  std::chrono::nanoseconds virtual_time{0};
  std::chrono::nanoseconds search_time{0};
  ProcessorTimes processor_times;           // empty unless the store is a database
  std::vector<FoundClass> found;            // sorted by first seed, then by rank
  std::vector<FoundClass> known;            // these are only counted
  std::map<uint64_t, FailureClass> naming;  // seeds that have failed, and are being replayed to name their findings
  SearchCoverage coverage;
  SeedSet aborted_seeds;                  // those that ended with an error instead of a verdict
  std::string why_aborted, aborted_from;  // for the lowest of them: its error and its origin
  int64_t continued_seeds = 0;            // those that had an origin
  // Describes how two runs of the same seed differed; empty if none did. Failures of a nondeterministic program cannot
  // be shrunk.
  std::string difference;
  std::string error;       // a failure of the harness itself, or empty
  bool refused = false;    // the error is that the nodes cannot be simulated
  bool is_ageing = false;  // no seed runs now, because the store is being aged
  bool interrupted = false;
  bool stopped_at_first = false;  // by CampaignSettings::first_only
};

struct CampaignSettings {
  SwarmFrame frame;
  KnownFindings known;
  uint64_t first_seed = 1;
  SeedOrigin from;                                // of the first seed
  bool independent = false;                       // no seed continues another, even if the strategy learns
  int64_t runs = 0;                               // how many seeds to try; 0: no limit
  std::chrono::milliseconds time{0};              // how long to search; 0: no limit
  int jobs = 1;                                   // how many worker processes search at once
  bool first_only = false;                        // stop at the lowest seed that fails
  bool first_class_only = false;                  // report and shrink only the first entry of `found`
  std::filesystem::path directory;                // each class of failure gets a folder here; empty: nothing is written
  std::chrono::milliseconds shrink_time{30'000};  // the time for shrinking each class of failure; 0: no shrinking
  // An optional callback that saves the state. It is called every few seconds and when the search ends, before
  // shrinking. An error ends the search.
  std::function<std::expected<void, std::string>(const CampaignState&)> save;
};

// The run of a seed of this search. `from` is its origin, as for --from.
std::expected<RunSettings, std::string> settings_of_seed(uint64_t seed, const std::string& from,
                                                         const CampaignSettings& settings,
                                                         const SearchStrategy& strategy);

// Called several times a second. `shrinking` is the class that is being shrunk, or null during the search.
using CampaignProgress = std::function<void(const CampaignState& state, const FoundClass* shrinking)>;

// Searches, then shrinks. After ctrl-C it returns what was found until then. The calling process must have only one
// thread.
CampaignState run_campaign(const CampaignSettings& settings, const SearchStrategy& strategy,
                           const CampaignProgress& progress);

// The second half of run_campaign(): for each class of failure in `state.found`, shrinks the run of its lowest seed.
void shrink_found(CampaignState& state, const CampaignSettings& settings, const SearchStrategy& strategy,
                  const CampaignProgress& progress);

// The lines of the schedule that caused the given events of the history.
std::vector<nemesis::OperationEvent> lines_of_events(const std::vector<int64_t>& events,
                                                     const checkers::History& history,
                                                     const nemesis::Schedule& schedule);

struct ShrinkResult {
  FailureClass failure;  // with the faults that it needs, if those are known by now
  Smallest smallest;
  std::string explanation;  // the checker's explanation of why the shrunk run fails; empty after ctrl-C
};
// Shrinks a failing run while preserving the failure class `failure`. Writes the files of the shrunk run to
// `directory`, unless that is empty. Until then, and after ctrl-C, it holds the smallest schedule so far, which is also
// given to `progress`. The error says why the run cannot be shrunk.
std::expected<ShrinkResult, std::string> shrink_run(const RunSettings& failing, const SearchStrategy& strategy,
                                                    const FailureClass& failure, Millis most_time,
                                                    const std::filesystem::path& directory,
                                                    const std::function<void(const Smallest&)>& progress);

}  // namespace harness
