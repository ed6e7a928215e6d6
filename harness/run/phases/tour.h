// The tour. A leader answers all clients, and healthy replicas outvote a sick one, so the final reads do not show a
// follower that has wrong data or is stuck. The tour cuts off one node after another, the leader first. At each stop it
// writes, and reads all keys again. The cluster then heals and settles once more, and the final reads are repeated.
//
// It comes after the first final reads, and only if they show no violation, because its partitions may repair a store.
#pragma once

#include "harness/run/phases/aftermath.h"

namespace harness {

inline constexpr size_t kMaxTourStops = 6;

// Does nothing if the run has no tour.
void take_tour(Aftermath& after);

// For harness/session/trial_tour.h: stops once at each node of the tour, the leader first, until a stop fails. It reads
// nothing.
void take_trial_tour(RunContext& run);

}  // namespace harness
