// Checks what some weak models demand beyond read committed. Read committed must hold already; no search is needed.
#pragma once

#include "checkers/transactions/decision.h"

namespace checkers::transactions {

// Read atomic: a transaction that reads one write of another misses none of its other writes. Monotonic atomic view: it
// misses none in its later reads. A read of a list reads from the writer of its last element (Biswas and Enea 2019).
std::vector<Refutation> fractured_reads(const Steps& steps, const Graph& certain, const Model& model);

// Cursor stability: no append comes between a transaction's read of a list and its own append to it.
std::vector<Refutation> overtaken_updates(const Steps& steps, const Model& model);

}  // namespace checkers::transactions
