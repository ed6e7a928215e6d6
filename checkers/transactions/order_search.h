// Searches for an order of each key's versions under which a model holds. The problem is NP-complete (Papadimitriou
// 1979). It is stated as in Cobra (Tan et al. 2020) and PolySI (Huang et al. 2023): a graph of certain edges, plus a
// choice of order for every two chains of a key (chains.h).
//
// All transactions are kept in one topological order, which starts close to real time. Where two chains overlap in it,
// the search guesses which comes first; that adds links and moves transactions. If both guesses would close a cycle,
// the guesses on those cycles conflict: the conflict is remembered, and its latest guess is undone. The search ends
// when no chains overlap, which proves the model, or when the cycles depend on no guess, which refutes it.
//
// This is fast if the model holds. If guesses keep failing, the search restarts and first infers the orders that need
// no guess (pruning.h). That finds most violations, and gives shorter proofs.
#pragma once

#include "checkers/transactions/decision.h"

namespace checkers::transactions {

// The model's level must be read uncommitted, read committed, cursor stability, consistent view, snapshot isolation or
// serializable. The search looks only for cycles, and continues until it has found `most` refutations.
Decision search_orders(const Steps& steps, const Graph& certain, const Model& model, size_t most, Budget& budget);

}  // namespace checkers::transactions
