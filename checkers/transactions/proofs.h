// Turns anomalies into short proofs: "Let A = …, B = …. Then A is before B, because …. Yet B is before A, because …."
#pragma once

#include "checkers/transactions/anomalies.h"
#include "checkers/transactions/decision.h"
#include "checkers/verdict.h"

namespace checkers::transactions {

Witness prove(const Steps& steps, const Anomaly& anomaly);
Witness prove(const Steps& steps, const Refutation& refutation);

}  // namespace checkers::transactions
