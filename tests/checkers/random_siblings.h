#pragma once

#include <string>

#include "tests/checkers/scenario.h"

namespace checkers {

// A random history of three clients on a register with siblings, key "k". Writes carry the context of their client's
// last read. Some reads, including the up to three final ones, are stale or show too few or too many values.
Scenario random_siblings(Choices& choices, const std::string& mode, int final_reads = 0);

}  // namespace checkers
