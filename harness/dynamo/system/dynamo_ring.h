// Computes which nodes of the built-in store hold which keys, using the node's own placement code.
#pragma once

#include "harness/base/checks.h"
#include "harness/systems/ring_layout.h"

namespace harness {

const RingLayout& dynamo_ring();

// Refuses a --ring with which so many nodes would not start.
Checked check_ring(const ClusterSettings& settings, int nodes);

}  // namespace harness
