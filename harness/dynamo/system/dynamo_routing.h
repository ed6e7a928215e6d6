// The Routing of dynamo-node. It uses ROUTE and TABLE, and the errors MOVED and STALE (node/commands.md).
#pragma once

#include "harness/systems/routing.h"

namespace harness {

const Routing& dynamo_routing();

}  // namespace harness
