// Runs the real workloads and the real quiet round against the model of a weak store, under random faults.
#pragma once

#include "tests/checkers/weak/weak_store.h"

namespace weak {

Design random_design(workloads::Random& random);

// The seed chooses the operations, their rate, the faults, and all that the store does at random.
checkers::History run(const Design& design, uint64_t seed);

}  // namespace weak
