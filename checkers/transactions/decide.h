// Decides whether one isolation model holds for a history.
#pragma once

#include <vector>

#include "checkers/transactions/anomalies.h"
#include "checkers/transactions/cycles.h"
#include "checkers/transactions/decision.h"

namespace checkers::transactions {

// The dependencies and anomalies that are certain without any search.
struct Facts {
  Graph graph;
  std::vector<Flaw> anomalies;
};
Facts facts_of(const Steps& steps);

// Turns a cycle that `model` forbids into a proof.
Refutation refutation_of(const Cycle& cycle, const Model& model);

// True if decide() supports the model. For any other model, the answer can only be inferred from stronger and weaker
// models.
bool can_be_decided(const Model& model);

// Decides whether `model` holds. The result leaves out the anomalies of single reads and writes (those in
// `facts`), which the caller must report.
Decision decide(const Steps& steps, const Facts& facts, const Model& model, Budget& budget);

}  // namespace checkers::transactions
