// Judges isolation models by their definitions in terms of dependency cycles (Adya 1999; Cerone et al. 2015), trying
// every order of each key's versions. At most 32 transactions are supported.
#pragma once

#include <vector>

#include "tests/checkers/transactions/all_orders.h"

namespace checkers::transactions {

// Returns those `models` that the history satisfies under at least one order of versions.
std::vector<Model> fit_some_version_order(const std::vector<Tried>& all, bool on_lists,
                                          const std::vector<Model>& models);

}  // namespace checkers::transactions
