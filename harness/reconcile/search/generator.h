// Draws random histories, with RapidCheck.
#pragma once

#include <cstdint>
#include <vector>

#include "harness/reconcile/base/history.h"

namespace harness::reconcile {

struct Drawing {
  int histories = 1000;
  uint64_t seed = 1;
  bool removals = true;
  bool crashes = true;  // whether there are crashes and restarts
};

// Generates the random history with the given `index` in a search. The result depends only on the arguments. Histories
// with a low `index` are short and have plain names. Of the later ones, half have awkward names, one in 25 has series
// of updates, and one in a hundred has hundreds of updates.
std::vector<Step> draw_history(const Rules& rules, const Drawing& drawing, int index);

}  // namespace harness::reconcile
