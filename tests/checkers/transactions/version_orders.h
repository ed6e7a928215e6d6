// Models by their definitions as cycles (Adya 1999; Cerone et al. 2015), judged by trying every order of each key's
// versions. For at most 32 transactions that read a key at most once, not after they wrote it, and write it at most
// once.
#pragma once

#include <vector>

#include "tests/checkers/transactions/all_orders.h"

namespace checkers::transactions {

// Those of `models` that some order fits.
std::vector<Model> fit_some_version_order(const std::vector<Tried>& all, bool on_lists,
                                          const std::vector<Model>& models);

}  // namespace checkers::transactions
