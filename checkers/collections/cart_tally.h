// What the checkers `cart` and `set` have counted, and the result that follows from it.
#pragma once

#include <string>
#include <vector>

#include "checkers/collections/cart_history.h"
#include "checkers/common/exemptions.h"
#include "checkers/explain.h"
#include "checkers/input.h"

namespace checkers {

struct CartTally {
  int64_t reads = 0, final_reads = 0;
  bool any_shown = false;  // some read returned an item

  int64_t acknowledged = 0;  // additions
  int64_t judged = 0;        // those that had to be in the final reads
  int64_t contested = 0;     // those of `judged` whose loss the declared merge allows
  int64_t wiped = 0;         // those that lost disks may have taken
  int64_t in_doubt = 0;      // those that only some final reads miss, while the harness was short of processor time
  int64_t removals = 0, untested_removals = 0;

  // These include the anomalies that are allowed. The lists have the first kListed whose addition is known.
  int64_t lost = 0, returned = 0;
  std::vector<Addition> first_lost, first_returned;

  Findings wrong_contents;  // invented or doubled items, and wrong quantities
  Findings violations;      // lost and returned items
  Exemptions exemptions;
};

Result result_of_carts(std::string checker, const CheckerInput& input, CartTally tally);

}  // namespace checkers
