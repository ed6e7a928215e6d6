// Nodes that speak Maelstrom's protocol on their standard streams (harness/simulation/maelstrom/).
#pragma once

#include <memory>

#include "harness/systems/system.h"

namespace harness {

std::unique_ptr<System> make_maelstrom();

}  // namespace harness
