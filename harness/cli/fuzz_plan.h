// What `harness fuzz` prints before its first seed.
#pragma once

#include "harness/cli/fuzz_setup.h"
#include "harness/report/terminal.h"

namespace harness {

// The workloads and faults that the seeds will have, and what they will not test.
void print_plan(Terminal& terminal, const FuzzSetup& setup);
// What the calibration has learnt about the store.
void print_pace(Terminal& terminal, const SwarmFrame& frame);

}  // namespace harness
