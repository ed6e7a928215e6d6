// `harness check --explain`: each violation with the lines of the history that its explanation refers to.
#pragma once

#include "checkers/verdict.h"
#include "harness/report/terminal.h"

namespace harness {

// Prints every witness, including those of reported and unknown results.
void print_proofs(Terminal& terminal, const checkers::Judgement& judgement, const checkers::History& history);

}  // namespace harness
