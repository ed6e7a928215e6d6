// Checks what some weak models demand beyond read committed. Read committed must hold already; no search is needed.
#pragma once

#include "checkers/transactions/decision.h"

namespace checkers::transactions {

// Finds violations of two models. Read atomic: a transaction that reads one write of a writer misses no other write of
// that writer. Monotonic atomic view demands this only of the transaction's later reads. A read of a list counts as
// reading from the writer of the list's last element (Biswas and Enea 2019).
std::vector<Refutation> fractured_reads(const Steps& steps, const Graph& certain, const Model& model);

// Finds violations of cursor stability: if a transaction reads a list and then appends to the list, no other append may
// come in between.
std::vector<Refutation> overtaken_updates(const Steps& steps, const Model& model);

}  // namespace checkers::transactions
