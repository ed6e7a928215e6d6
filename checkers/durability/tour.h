// The part of the checker `recovery` that reads a tour (harness/run/phases/tour.h): a healed cluster must accept writes
// without each node that a new cluster could do without.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "checkers/explain.h"

namespace checkers {

struct CheckerInput;

// Adds the stops of the tour to `result`, and to `findings` the stop at which no write was accepted. `excuse` says why
// the store may be unavailable in this run, or is empty.
void check_tour(const CheckerInput& input, const std::string& excuse, Findings& findings, Result& result);

// When the tour began, if the run has one.
std::optional<Nanos> start_of_tour(const History& history);

// The nemesis records from before the tour. Its own partitions are no evidence that the faults of the run took effect.
std::vector<const Event*> faults_before_tour(const CheckerInput& input);

}  // namespace checkers
