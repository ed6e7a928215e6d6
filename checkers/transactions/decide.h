// Whether one model holds for a history.
#pragma once

#include <vector>

#include "checkers/transactions/decision.h"
#include "checkers/transactions/oddities.h"

namespace checkers::transactions {

// What is certain without any search.
struct Facts {
  Graph graph;
  std::vector<Oddity> oddities;
};
Facts facts_of(const Steps& steps);

// The other models are known only by those that they imply or that imply them.
bool can_be_decided(const Model& model);

// Oddities of `facts` are the caller's to report: they are no part of the decision.
Decision decide(const Steps& steps, const Facts& facts, const Model& model, Budget& budget);

}  // namespace checkers::transactions
