// Adds to a generated history what only some programs get: bursts of edits, reloads, garbage collection, real clocks,
// and actors with similar names. Each history has each of them at a rate of its own, which is often zero.
#pragma once

#include "harness/reconcile/search/generator.h"

namespace harness::reconcile {

// The result depends only on the arguments. A `plain` history keeps its small times and its actors' names.
std::vector<Step> with_variations(std::vector<Step> steps, const Rules& rules, const Drawing& drawing, int index,
                                  bool plain);

}  // namespace harness::reconcile
