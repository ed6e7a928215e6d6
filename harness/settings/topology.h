// The neighbours that Maelstrom suggests to each node of a broadcast. Every node can still reach every other.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "checkers/value.h"

namespace harness::maelstrom {

inline const std::vector<std::string> kTopologies = {"grid", "line", "total", "tree", "tree2", "tree3", "tree4"};

// A list of neighbours for each name. `shape` is one of kTopologies.
checkers::Value topology_of(std::string_view shape, const std::vector<std::string>& names);

}  // namespace harness::maelstrom
