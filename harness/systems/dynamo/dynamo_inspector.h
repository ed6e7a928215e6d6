// The Inspector of dynamo-node. It uses RING, ADMIN STATUS, DEBUG STATS, VGET and VPUT (node/commands.md).
#pragma once

#include "harness/systems/inspector.h"

namespace harness {

const Inspector& dynamo_inspector();

}  // namespace harness
