// Collects the anomalies of a transactional history: their counts, a few proofs, and the isolation models that still
// hold.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "checkers/explain.h"
#include "checkers/transactions/anomalies.h"
#include "checkers/transactions/cycles.h"
#include "checkers/transactions/decision.h"
#include "checkers/transactions/models.h"

namespace checkers::transactions {

// Collects anomalies and turns them into a result. One bug often shows as several anomalies, so an anomaly is not
// counted as a new violation if one of its transactions is already part of a violation.
class Account {
 public:
  // Anomalies that rule out the model `asked` are violations. Other anomalies are only listed.
  Account(const Steps& steps, const Model& asked);

  void add(const Flaw& anomaly);
  void add(const Cycle& cycle);
  void add(const Model& model, Decision decision);

  const Standing& standing() const { return standing_; }

  // Sets the verdict: valid if the requested model holds, invalid if it is ruled out, otherwise unknown.
  void move_into(Result& result);

 private:
  struct Entry {
    Refutation refutation;
    // True if the refutation came from the search over orders of writes; false if it is a cycle of known dependencies.
    bool searched;
    bool violation;
  };

  void add(Refutation refutation, bool searched);
  void count_entries();
  std::string summary() const;

  const Steps& steps_;
  const Model asked_;
  Standing standing_;
  std::vector<Entry> entries_;
  std::string cut_short_;  // why the search that decides the verdict ended early; empty if it did not
  std::string advice_ = "choose a stronger or a weaker model with --model";  // for an unknown verdict
  std::map<std::string, int64_t> counts_;
  // Per transaction, `named_` says whether the transaction is part of a counted anomaly, and `in_violation_` says
  // whether it is part of a violation.
  std::vector<bool> named_, in_violation_;
  Findings findings_;
};

}  // namespace checkers::transactions
