// DEBUG: looks inside the node, and damages it on purpose. For tests.
#pragma once

#include <string>

#include "node/commands/info.h"
#include "node/replica/replica.h"

namespace node {

// The encoded reply to the DEBUG command.
std::string debug_command(Turn& turn, Replica& replica, const Stats& stats, const Words& words);

}  // namespace node
