// Runs a history against a reconciler. Every new state is checked at once (states.h), and at the end the
// replicas' states are merged in several orders (laws.h).
#pragma once

#include <string>
#include <vector>

#include "harness/search/reconcile/outcome.h"

namespace harness::reconcile {

// Steps that are not possible are left out, or get another operation. This history's counts are added to `coverage`.
Outcome replay(Reconciler& reconciler, const Rules& rules, const std::vector<Step>& steps,
               Coverage* coverage = nullptr);
// Replays a saved history. A step that is not possible ends the replay, with the cause kImpossible.
Outcome replay_exactly(Reconciler& reconciler, const History& history);

std::vector<Step> steps_of(const Outcome& outcome);

}  // namespace harness::reconcile
