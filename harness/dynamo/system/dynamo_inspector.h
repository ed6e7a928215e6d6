// The Inspector of dynamo-node. It uses RING, ADMIN STATUS, DEBUG, and the commands for values and carts
// (node/commands.md).
#pragma once

#include "harness/systems/inspector.h"

namespace harness {

const Inspector& dynamo_inspector();

}  // namespace harness
