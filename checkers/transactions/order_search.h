// The search for an order of each key's versions under which a model holds. The question is NP-complete (Papadimitriou
// 1979); its form here is that of Cobra (Tan et al. 2020) and PolySI (Huang et al. 2023): a graph of what is certain,
// and for any two chains of a key the choice which is first.
//
// All transactions are kept in one order, at first about that of time. Where two chains overlap in it, one is guessed
// to be first, which adds links and moves transactions. If both guesses would close a cycle, the guesses on these
// cycles do not go together: that is remembered, and the latest of them is taken back. The search ends when no chains
// overlap, so that the order shows that the model holds, or when cycles rest on no guess.
//
// That is quick where the model holds. Where guesses keep failing, the search starts again, and first infers the orders
// that need no guess (pruning.h): most violations show then, and with a shorter proof.
#pragma once

#include "checkers/transactions/decision.h"

namespace checkers::transactions {

// The level is read uncommitted, read committed, cursor stability, consistent view, snapshot isolation or serializable.
// Only cycles are looked for. The search goes on after a refutation, until it has `most` of them.
Decision search_orders(const Steps& steps, const Graph& certain, const Model& model, size_t most, Budget& budget);

}  // namespace checkers::transactions
