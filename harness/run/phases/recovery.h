// The last phase, which tests whether the store has recovered: it must answer for every key, and accept writes.
#pragma once

#include "harness/run/phases/aftermath.h"
#include "harness/systems/procedure.h"

namespace harness {

void take_step(RecoveryStep step, Aftermath& after);

}  // namespace harness
