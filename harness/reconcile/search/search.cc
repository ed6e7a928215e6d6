#include "harness/reconcile/search/search.h"

#include "harness/reconcile/replay/replay.h"
#include "harness/reconcile/search/shrink.h"

namespace harness::reconcile {

Findings search(Reconciler& reconciler, const Rules& rules, const Drawing& drawing, const SearchLimits& limits) {
  using Clock = std::chrono::steady_clock;
  Findings found;
  if (reconciler.description_is_late()) {
    // The rules are a guess then. Only a program that answers nothing else either is wrong by any rules.
    Outcome outcome = replay(reconciler, rules, {});
    if (outcome.failure && outcome.failure->cause == Failure::Cause::kTimeout) {
      found.smallest = std::move(outcome);
      found.histories = 1;
    }
    return found;
  }
  while (found.histories < drawing.histories && !found.smallest.failure) {
    limits.progress(found.histories, false);
    Outcome outcome = replay(reconciler, rules, draw_history(rules, drawing, found.histories), &found.coverage);
    if (limits.stop()) return found;
    ++found.histories;
    if (outcome.failure) found.smallest = std::move(outcome);
  }
  found.steps_before_shrinking = found.smallest.steps.size();
  // If the failure is an oversized state, the report lists no steps, so shrinking would not improve it.
  if (!found.smallest.failure || found.smallest.failure->cause == Failure::Cause::kTooLarge) return found;

  limits.progress(found.histories, true);
  reconciler.expect_failures(true);
  const auto deadline = Clock::now() + limits.shrinking;
  found.smallest = shrink(reconciler, rules, std::move(found.smallest),
                          [&] { return found.shrinking_unfinished = limits.stop() || Clock::now() > deadline; });
  if (!rules.local) {
    Rules local = rules;
    local.local = true;
    found.passes_locally = !replay(reconciler, local, steps_of(found.smallest)).failure;
  }
  reconciler.expect_failures(false);
  return found;
}

}  // namespace harness::reconcile
