// Decision says whether an isolation model holds, with a proof if the model does not hold. Budget limits the work of
// finding that out.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "checkers/judging.h"
#include "checkers/transactions/chains.h"
#include "checkers/transactions/graph.h"
#include "checkers/transactions/models.h"

namespace checkers::transactions {

// One part of a proof. It is either a cycle, or a split into two cases: one for each order of two chains of the same
// key.
struct Case {
  std::vector<Hop> cycle;
  Chain chains[2] = {};
  uint32_t if_first[2] = {};  // if_first[i] is the position of the case that shows why chains[i] cannot come first
};

// Transactions that break a model, whatever the order of their writes was.
struct Refutation {
  Anomaly anomaly = Anomaly::kNoOrder;  // every order of the writes has this anomaly or a worse one
  Order order = Order::kFree;
  Model model;
  std::vector<uint32_t> transactions;  // all transactions involved, sorted
  // The parts of the proof. The proof starts at the last case, which refers to earlier ones. The list is empty if no
  // short proof was found.
  std::vector<Case> cases;
};

// A model holds if there is no refutation and nothing was cut short.
struct Decision {
  std::vector<Refutation> refutations;
  std::string cut_short;  // why the search ended early, or empty
};

// Limits the searches. Each search may do work in proportion to the size of the history, so that verdicts usually do
// not depend on the machine's speed. The search for the promised model may exceed that limit, until the time budget is
// spent.
class Budget {
 public:
  Budget(const Judging& judging, size_t steps, bool promised);

  // Accounts for `work`, with `bytes` of memory in use. Returns false once the search has to end.
  bool spend(size_t work, size_t bytes = 0);
  bool is_spent() const { return !why_.empty(); }
  const std::string& why() const { return why_; }
  // Call once the verdict is known, so that further violations do not use the time budget.
  void settle() { promised_ = false; }

 private:
  const Judging& judging_;
  const ProgressMeter progress_;
  const std::chrono::nanoseconds began_;
  const size_t allowance_;
  bool promised_;
  size_t work_ = 0, next_look_ = 0;
  std::string why_;
};

}  // namespace checkers::transactions
