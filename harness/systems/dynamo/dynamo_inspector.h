// RING, ADMIN STATUS, DEBUG STATS; VGET and VPUT with META (node/commands.md).
#pragma once

#include "harness/systems/inspector.h"

namespace harness {

const Inspector& dynamo_inspector();

}  // namespace harness
