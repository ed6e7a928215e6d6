// A program may fail only because the test demands more than it promises: larger numbers, or another unit for indexes.
// Such a suspicion is tested before it becomes advice.
#pragma once

#include "harness/reconcile/search/search.h"

namespace harness::reconcile {

// Looks for other rules that forbid something in the finding's history. If the program passes by those rules, both that
// history and a short search, this returns a sentence that names them. Otherwise it returns "".
std::string advice_on(Reconciler& reconciler, const Rules& rules, const Drawing& drawing, const Finding& finding,
                      const SearchOptions& options);

}  // namespace harness::reconcile
