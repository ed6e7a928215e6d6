// Decision says whether an isolation model holds, with a proof if the model does not hold. Budget limits the work of
// finding that out.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "checkers/check_options.h"
#include "checkers/transactions/chains.h"
#include "checkers/transactions/graph.h"
#include "checkers/transactions/models.h"

namespace checkers::transactions {

// One step of a proof by cases. It is either a dependency cycle, or a split into the two possible orders of two version
// chains (chains.h) of one key.
struct Case {
  std::vector<Hop> cycle;
  Chain chains[2] = {};
  uint32_t if_first[2] = {};  // if_first[i] is the index of the case which shows that chains[i] cannot come first
};

// A proof that a set of transactions violates an isolation model in every possible order of their writes.
struct Refutation {
  Anomaly anomaly = Anomaly::kNoOrder;  // every order of the writes has this anomaly or a worse one
  Order order = Order::kFree;
  Model model;
  std::vector<uint32_t> transactions;  // all transactions involved, sorted
  // The parts of the proof. The proof starts at the last case, which refers to earlier ones. The list is empty if no
  // short proof was found.
  std::vector<Case> cases;
};

// The outcome of checking one isolation model. The model holds if `refutations` and `cut_short` are both empty.
struct Decision {
  std::vector<Refutation> refutations;
  std::string cut_short;    // why the search ended early, or empty
  std::string advice = {};  // the flag that would let it go on
};

// Limits the work of a search. The limit is a number of steps, proportional to the size of the history, so that
// verdicts usually do not depend on the machine's speed. Pass true for `promised` if the checker's verdict depends on
// this search. The search may then exceed the step limit, and run until the time limit.
class Budget {
 public:
  Budget(const CheckOptions& options, size_t steps, bool promised);

  // Accounts for `work`, with `bytes` of memory in use. Returns false once the search has to end.
  bool spend(size_t work, size_t bytes = 0);
  bool is_spent() const { return !why_.empty(); }
  const std::string& why() const { return why_; }
  const std::string& advice() const { return advice_; }
  // Declares that the verdict is known. From now on the search ends at the step limit, even if there is time left.
  void settle() { promised_ = false; }

 private:
  const CheckOptions& options_;
  const ProgressMeter progress_;
  const std::chrono::nanoseconds began_;
  const size_t allowance_;
  bool promised_;
  size_t work_ = 0, next_look_ = 0;
  std::string why_, advice_;
};

}  // namespace checkers::transactions
