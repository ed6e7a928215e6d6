// Makes a failing history as small as it can be while it fails in a way that the caller accepts.
//
// RapidCheck's shrinking is not used, for two reasons. It would shrink the underlying random numbers, whose meaning
// changes whenever a step is removed. And RapidCheck cannot be stopped while it shrinks.
#pragma once

#include <functional>

#include "harness/reconcile/replay/outcome.h"

namespace harness::reconcile {

// `stop` is called after each attempt. If it returns true, that attempt is ignored and shrinking ends.
Outcome shrink(Reconciler& reconciler, const Rules& rules, Outcome failed,
               const std::function<bool(const Failure&)>& accepts, const std::function<bool()>& stop);

}  // namespace harness::reconcile
