// Checks linearizability by its definition, by trying all orders. It suits histories of a dozen operations, and shares
// only the type History with the checker.
#pragma once

#include "checkers/linear/linearizability.h"

namespace checkers::linear {

bool has_an_order(const History& history);

}  // namespace checkers::linear
