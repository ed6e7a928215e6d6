// Infers orders of chains that need no guess, because the opposite order would close a cycle. It examines one window of
// the ordering at a time, which takes linear time. Orders that no window shows are left to the search.
#pragma once

#include <functional>

#include "checkers/transactions/decision.h"
#include "checkers/transactions/points.h"

namespace checkers::transactions {

// `force(first, second)` must add to `ordering` the links that put chain `first` before chain `second`, and return
// false if it added none. prune() runs until no new order follows, or `goes_on` returns false.
void prune(const Points& points, const Ordering& ordering, Budget& budget,
           const std::function<bool(uint32_t, uint32_t)>& force, const std::function<bool()>& goes_on);

}  // namespace checkers::transactions
