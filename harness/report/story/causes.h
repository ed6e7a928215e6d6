// Chooses the faults that a story shows. A fault is left out if it hit other nodes than those of the story, or at a
// time when nothing in the story was at stake. Where the story does not know what happened, faults stay in.
#pragma once

#include <utility>
#include <vector>

#include "harness/report/story/draft.h"

namespace harness {

std::pair<checkers::Nanos, checkers::Nanos> focus_of(const Draft& draft);  // the start and end of the write in question
checkers::Nanos settled_at(const Draft& draft);                            // from then on, no fault changes the outcome

// Returns the events that begin these faults, in their order.
std::vector<const checkers::Event*> faults_with_a_part(const Draft& draft);

// A fault can leave damage that shows only later, such as a node that has forgotten its counters. Returns the events
// that begin the faults before `time`.
std::vector<const checkers::Event*> faults_before(const Background& background, checkers::Nanos time);

}  // namespace harness
