// All that was found amiss with transactions: how often, with a few proofs, and which models are left.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "checkers/explain.h"
#include "checkers/transactions/cycles.h"
#include "checkers/transactions/decision.h"
#include "checkers/transactions/models.h"
#include "checkers/transactions/oddities.h"

namespace checkers::transactions {

// One fault often shows in several ways. So what shares a transaction with a violation is not counted as another one.
class Account {
 public:
  // `asked`: what counts as a violation. Anything else is only named.
  Account(const Steps& steps, const Model& asked);

  void add(const Oddity& oddity);
  void add(const Cycle& cycle);
  void add(const Model& model, Decision decision);

  const Standing& standing() const { return standing_; }

  // The verdict is what is known of the model that was asked for: it holds, it is broken, or neither is known.
  void move_into(Result& result);

 private:
  struct Entry {
    Refutation refutation;
    bool searched;  // else its edges are certain
    bool violation;
  };

  void add(Refutation refutation, bool searched);
  void count_entries();
  std::string summary() const;

  const Steps& steps_;
  const Model asked_;
  Standing standing_;
  std::vector<Entry> entries_;
  std::string cut_short_;  // the search that could have given the verdict, by what
  std::map<std::string, int64_t> counts_;
  std::vector<bool> named_, accused_;  // by transaction: it is part of an anomaly that is counted; of a violation
  Findings findings_;
};

}  // namespace checkers::transactions
