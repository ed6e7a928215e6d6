// Gives some seeds of the built-in store to one mechanism each. Settings that are chosen independently of each other
// seldom strain a mechanism, and the other mechanisms cover up its mistakes (docs/guides/fuzzing.md).
#pragma once

#include "harness/search/fuzz/swarm.h"

namespace harness {

// Changes the random settings of some seeds, as far as the frame allows. The settings stay valid.
void focus_some_seeds(RunSettings& settings, const SwarmFrame& frame, const System& system, workloads::Random& random);

}  // namespace harness
