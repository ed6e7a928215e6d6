// Orders of chains that need no guess, because the other order would close a cycle. They are looked for in one window
// of the ordering after another, which takes linear time. What no window shows is left to the search.
#pragma once

#include <functional>

#include "checkers/transactions/decision.h"
#include "checkers/transactions/points.h"

namespace checkers::transactions {

// `force(first, second)` is to add the links of that order to `ordering`; false: it added none. Goes on until nothing
// new follows or `goes_on` is false.
void prune(const Points& points, const Ordering& ordering, Budget& budget,
           const std::function<bool(uint32_t, uint32_t)>& force, const std::function<bool()>& goes_on);

}  // namespace checkers::transactions
