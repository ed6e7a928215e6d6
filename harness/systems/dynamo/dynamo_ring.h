// Where the built-in store places keys, by the node's own rules.
#pragma once

#include <string>
#include <vector>

#include "harness/systems/system.h"

namespace harness {

// `members`: the nodes from the start on.
std::vector<Arc> dynamo_ring(const ClusterSettings& settings, const std::vector<std::string>& members);
double place_on_dynamo_ring(const std::string& key);

}  // namespace harness
