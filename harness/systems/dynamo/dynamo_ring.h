// Where the built-in store places keys, by the node's own rules.
#pragma once

#include "harness/systems/ring_layout.h"

namespace harness {

const RingLayout& dynamo_ring();

}  // namespace harness
