// Describes the steps of a history in sentences.
#pragma once

#include <span>
#include <string>

#include "harness/reconcile/models/model.h"
#include "harness/reconcile/replay/outcome.h"

namespace harness::reconcile {

// For example "milk is added at r1 with tag r1:1". Model::complete() has been called on the operation.
std::string sentence_of(const Rules& rules, const Model& model, const Json& operation, const std::string& actor);
// Describes a series of `count` updates, given the sentences for its first and its last update.
std::string sentence_of_series(const std::string& first, const std::string& last, int count);
// Continues the sentence of a step with what was refused or returned. `reason` is that of its last update.
std::string remark_on_answer(const TakenStep& taken, const std::string& reason);

// The steps to print. There are none if a state was too large: such a history has hundreds of steps, and the text of
// the failure says all that matters.
std::span<const TakenStep> steps_to_print(const Outcome& outcome);
// Returns a line for each step that steps_to_print() returns, and a line for the failure.
std::string story_of(const Outcome& outcome);

}  // namespace harness::reconcile
