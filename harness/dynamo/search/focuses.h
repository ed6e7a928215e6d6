// Gives some seeds of the built-in store to one mechanism each. Settings that are chosen independently of each other
// seldom strain a mechanism, and the other mechanisms cover up its mistakes (docs/guides/fuzzing.md).
#pragma once

#include "harness/search/fuzz/swarm.h"

namespace harness {

bool focus_on_one_mechanism(RunSettings& settings, const SeedChoices& choices);  // a Variation

}  // namespace harness
