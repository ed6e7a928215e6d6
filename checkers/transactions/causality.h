// Checks transactional causal consistency (Biswas and Enea 2019). It assumes that read committed holds, and that no
// transaction contradicts itself.
//
// The causal past of a transaction has those whose writes it read, with Order::kProcess also the earlier ones of its
// process, and then their pasts. A read must show a version that is not older than any write of its key in that past,
// and all transactions must agree on which versions are older. Time is O(steps x sessions).
#pragma once

#include "checkers/transactions/decision.h"

namespace checkers::transactions {

Decision decide_causality(const Steps& steps, const Graph& certain, const Model& model, Budget& budget);

}  // namespace checkers::transactions
