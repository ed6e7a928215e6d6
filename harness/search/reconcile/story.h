// Histories in words.
#pragma once

#include <string>

#include "harness/search/reconcile/outcome.h"

namespace harness::reconcile {

// Of a completed operation: "milk is added at r1 with tag r1:1".
std::string sentence_of(const Rules& rules, const Json& operation, const std::string& actor);
// A line for each step, and one for the failure.
std::string story_of(const Outcome& outcome);

}  // namespace harness::reconcile
