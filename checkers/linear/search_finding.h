// Explains a failed search: shrinks the operations to a small set that is still not linearizable, and describes that
// set.
#pragma once

#include <span>

#include "checkers/linear/finding.h"
#include "checkers/linear/search.h"

namespace checkers::linear {

// The operations at `positions` of `history` must be in order of `called`, and not linearizable. `answer` says where
// the search got stuck. `is_register` selects RegisterModel. Shrinking runs further searches, which are limited by
// `budget` and by a fixed amount of work.
Finding explain_search(const History& history, std::span<const uint32_t> positions, bool is_register,
                       const SearchAnswer& answer, Budget& budget);

}  // namespace checkers::linear
