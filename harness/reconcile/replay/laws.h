// Checks the laws that make replicas converge, such as commutativity of merge. States are compared by the value that a
// read returns, because equal states may be encoded differently. A broken law is thrown as a Failure (states.h).
#pragma once

#include <string>
#include <vector>

#include "harness/reconcile/replay/states.h"

namespace harness::reconcile {

inline constexpr const char* kIdempotence = "idempotence";
inline constexpr const char* kCommutativity = "commutativity";
inline constexpr const char* kAssociativity = "associativity";
inline constexpr const char* kGrowth = "growth";
inline constexpr const char* kConvergence = "convergence";
inline constexpr const char* kPersistence = "persistence";
inline constexpr const char* kAtomicity = "atomicity";
inline constexpr const char* kSequential = "the sequential specification";
inline constexpr const char* kIdentity = "identity";
inline constexpr const char* kPreservation = "preservation";

// The law as a sentence, for example "merge(a, b) must equal merge(b, a)".
std::string statement_of(const std::string& law);

// Merges the states of two or more replicas in several orders, and checks that the results agree.
void check_merging(States& states, const std::vector<State>& held);
// Checks the case in which two replicas exchange their states, and each makes an update while the states are in flight.
// Random histories rarely contain this case. It catches merge functions that keep an item just because both sides
// contain it.
void check_crossing(States& states, const State& a, const State& a_sent, const State& b, const State& b_sent);
// Checks that merging `before` and `after`, the states before and after one update, gives `after`.
void check_growth(States& states, const State& before, const State& after);

}  // namespace harness::reconcile
