// Turns anomalies into short proofs: "Let A = …, B = …. Then A is before B, because …. Yet B is before A, because …."
#pragma once

#include "checkers/transactions/anomalies.h"
#include "checkers/transactions/decision.h"
#include "checkers/verdict.h"

namespace checkers::transactions {

Witness witness_of(const Steps& steps, const Flaw& anomaly);
Witness witness_of(const Steps& steps, const Refutation& refutation);

}  // namespace checkers::transactions
