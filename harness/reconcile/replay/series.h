// A series is a step that makes many updates (Step::count). It reaches large counts and large states quickly, because
// only its last state is read and checked. And a finding that needs hundreds of updates still has few steps.
#pragma once

#include <vector>

#include "harness/reconcile/base/history.h"

namespace harness::reconcile {

// Returns the operations of the step's updates: at least one, and at most `step.count`. `step.operation` is one of
// `listed`, the operations of its sort that a model allows before the step.
std::vector<Json> operations_of(const Step& step, const std::vector<Json>& listed, const Limits& limits,
                                const Usage& usage);

// The number of keys and items in the operation: the greatest `Step::vary` that makes sense for it.
int variable_names(const Json& operation);

}  // namespace harness::reconcile
