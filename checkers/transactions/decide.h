// Decides whether one isolation model holds for a history.
#pragma once

#include <vector>

#include "checkers/transactions/decision.h"
#include "checkers/transactions/oddities.h"

namespace checkers::transactions {

// The dependencies and anomalies that are certain without any search.
struct Facts {
  Graph graph;
  std::vector<Oddity> oddities;
};
Facts facts_of(const Steps& steps);

// True if decide() supports the model. Other models are settled only through stronger and weaker ones.
bool can_be_decided(const Model& model);

// Decides whether `model` holds. The decision does not include the oddities of `facts`; the caller must report those.
Decision decide(const Steps& steps, const Facts& facts, const Model& model, Budget& budget);

}  // namespace checkers::transactions
