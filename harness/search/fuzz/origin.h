// A seed that continues an earlier run: it is that run with one more fault, so it repeats exactly up to that fault.
#pragma once

#include <expected>
#include <string>
#include <vector>

#include "harness/search/fuzz/swarm.h"

namespace harness {

// The run of `seed`, and the fault that is added to it.
struct Branch {
  uint64_t seed = 0;
  nemesis::FaultEvent fault;
};
// The first is an independent seed, and each further one has continued the one before. Empty for an independent seed.
using SeedOrigin = std::vector<Branch>;

// As for the flag --from: "12 @3.250s kill n1 before rename new; 28 @5.100s pause n2".
std::string to_text(const SeedOrigin& origin);
std::expected<SeedOrigin, std::string> parse_origin(const std::string& text);

// False if the run has faults that others must keep away from, such as lost disks.
bool can_be_continued(const RunSettings& settings);

// The run of a seed. An error says why the origin does not fit this search.
std::expected<RunSettings, std::string> settings_of_seed(const SwarmFrame& frame, const SearchStrategy& strategy,
                                                         uint64_t seed, const SeedOrigin& origin);

}  // namespace harness
