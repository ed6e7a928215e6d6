// The laws that make replicas converge. States are compared by what they show, since equal states may be written in
// different ways. A broken law is thrown as a Failure (states.h).
#pragma once

#include <string>
#include <vector>

#include "harness/search/reconcile/states.h"

namespace harness::reconcile {

inline constexpr const char* kIdempotence = "idempotence";
inline constexpr const char* kCommutativity = "commutativity";
inline constexpr const char* kAssociativity = "associativity";
inline constexpr const char* kGrowth = "growth";
inline constexpr const char* kConvergence = "convergence";

// The law as a sentence, for example "merge(a, b) must equal merge(b, a)".
std::string statement_of(const std::string& law);

// Merges what two or more replicas hold, in several orders.
void check_merging(States& states, const std::vector<State>& held);
// Checks a crossing: two replicas have each sent their state to the other, and have each made an update while the
// states were under way. Few random histories contain such a crossing. The check catches merge functions that keep an
// item just because both sides show it.
void check_crossing(States& states, const State& a, const State& a_sent, const State& b, const State& b_sent);
// An update led from `before` to `after`: merging both must give `after`.
void check_growth(States& states, const State& before, const State& after);

}  // namespace harness::reconcile
