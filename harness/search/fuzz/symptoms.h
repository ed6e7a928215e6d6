// Finds the symptoms of a run, which are the first half of the names of its findings.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/search/fuzz/play.h"

namespace harness {

// Nothing for a crash or an assertion, whose signature is its name.
std::optional<Symptom> symptom_of(const FailureClass& failure);

// The failures of a run, each with its symptom. Only those of a database get the words that all workloads have in
// common. For other stores the checker's own words say more, so their symptom is kOther.
std::vector<FailureClass> with_symptoms(const Played& played, const System& system);
// One of those for each symptom that does not merely follow from another of the same run.
std::vector<FailureClass> leading_failures(const std::vector<FailureClass>& all);
// Those others that a known leading symptom does not excuse. Lost data makes sums wrong and reads stale, but it does
// not repeat an update or invent a value.
std::vector<FailureClass> unexplained_failures(const std::vector<FailureClass>& all);

// Whether the name of a finding fits this failure of a checker, whatever it says that it needs.
bool has_name(const FailureClass& failure, const std::string& name);

}  // namespace harness
