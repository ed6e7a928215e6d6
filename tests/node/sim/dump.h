// Reads the lines of DEBUG DUMP.
#pragma once

#include "tests/node/sim/cluster.h"

namespace node::sim {

// Parses one line of a dump, and fails the test if it is malformed.
Held parse_held(const std::string& json);

}  // namespace node::sim
