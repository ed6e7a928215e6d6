// Gives some seeds of a search an outage of minutes to days (nemesis/long_outage.h), in place of their other faults.
#pragma once

#include "harness/search/fuzz/strategy.h"

namespace harness {

// Whether this seed gets one although the user has named no nemesis. Only a store that allows it does.
bool is_seed_of_outage(const RunSettings& settings, const SwarmFrame& frame, const System& system);

// Keeps the cluster and about the number of operations.
RunSettings with_long_outage(const RunSettings& settings, const SwarmFrame& frame, const SearchStrategy& strategy,
                             workloads::Random& random);

}  // namespace harness
