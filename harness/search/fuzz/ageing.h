// Snapshots, compactions and new segments come after more writes than a seed can afford. So a search ages a database
// once, and some seeds begin with that old store, shortly before its next such moment (docs/reference/searches.md).
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/search/fuzz/strategy.h"

namespace harness {

inline constexpr uint64_t kFirstOldSeed = 32;  // short searches do not pay for ageing

struct StoreAge {
  int tried = 0;                                  // so many writes were sent to find the moment
  int writes = 0;                                 // that old seeds begin with; 0 if no such moment came
  std::set<nemesis::CrashPoint> late_calls = {};  // the kinds of calls that a young store did not make
  std::string error = {};                         // why the store could not be aged, or empty
};

// Part of a search's Pace. Seeds depend on `age` only through draw_seed(), which learns it when it is first needed.
struct Ageing {
  std::string workload;
  std::optional<StoreAge> age = {};
};

// `workloads` are all that the seeds may have. Null if none of them can age a store.
std::shared_ptr<Ageing> ageing_for(std::vector<std::string> workloads);

// Whether draw_seed() would first have to age the store. That takes long, and no child process may run meanwhile.
bool needs_ageing(const SwarmFrame& frame, uint64_t seed);
// Does it ahead of draw_seed(). It learns nothing if `must_stop`, which is asked often, ends it.
void age_store(const SwarmFrame& frame, const SearchStrategy& strategy, const std::function<bool()>& must_stop);

// As draw_swarm(), but one seed in four, from kFirstOldSeed on, begins with the old store.
RunSettings draw_seed(const SwarmFrame& frame, const SearchStrategy& strategy, uint64_t seed);

}  // namespace harness
