// Whether a model holds, and if not, why not; and what it may cost to find out.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "checkers/judging.h"
#include "checkers/transactions/chains.h"
#include "checkers/transactions/graph.h"
#include "checkers/transactions/models.h"

namespace checkers::transactions {

// A part of a proof: a cycle, or the two orders that two chains of a key can have, each with a case that refutes it.
struct Case {
  std::vector<Hop> cycle;
  Chain chains[2] = {};
  uint32_t if_first[2] = {};  // the case that refutes that chains[i] is the earlier one
};

// Transactions that break a model in whatever order the store has put their writes.
struct Refutation {
  Anomaly anomaly = Anomaly::kNoOrder;  // each order has this one or a worse one
  Order order = Order::kFree;
  Model model;
  std::vector<uint32_t> transactions;  // all that it takes; they ascend
  std::vector<Case> cases;             // the last one is the whole proof; empty: there is no short one
};

// A model holds if there is no refutation and nothing was cut short.
struct Decision {
  std::vector<Refutation> refutations;
  std::string cut_short;  // by what
};

// Each search may do an amount of work in proportion to the history, so that usual verdicts do not depend on the speed
// of the machine. That for the promised model may go on until the time budget is spent.
class Budget {
 public:
  Budget(const Judging& judging, size_t steps, bool promised);

  // False from the moment on at which the search has to end.
  bool spend(size_t work, size_t bytes = 0);
  bool is_spent() const { return !why_.empty(); }
  const std::string& why() const { return why_; }
  // The verdict is known: further violations are not worth the time budget.
  void settle() { promised_ = false; }

 private:
  const Judging& judging_;
  const Headway headway_;
  const std::chrono::nanoseconds began_;
  const size_t allowance_;
  bool promised_;
  size_t work_ = 0, next_look_ = 0;
  std::string why_;
};

}  // namespace checkers::transactions
