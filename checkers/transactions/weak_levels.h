// What some weak models demand beyond read committed, which must hold. No search is needed for it.
#pragma once

#include "checkers/transactions/decision.h"

namespace checkers::transactions {

// Read atomic: who reads from a transaction misses none of its writes. Monotonic atomic view: none in later reads. A
// read of a list reads from the writer of its last element. (Biswas and Enea 2019.)
std::vector<Refutation> fractured_reads(const Steps& steps, const Graph& certain, const Model& model);

// Cursor stability: no append comes between a transaction's read of a list and its own append to it.
std::vector<Refutation> overtaken_updates(const Steps& steps, const Model& model);

}  // namespace checkers::transactions
