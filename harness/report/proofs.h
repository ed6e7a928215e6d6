// Output of `harness check --explain`: prints each violation together with the history lines that it refers to.
#pragma once

#include "checkers/formats/rows/rows.h"
#include "checkers/verdict.h"
#include "harness/report/terminal.h"

namespace harness {

// Prints every witness (example of a violation), even for results that are unknown or do not count towards the verdict.
// With `rows`, it quotes the rows of the file in place of the events that were made from them.
void print_proofs(Terminal& terminal, const checkers::Judgement& judgement, const checkers::History& history,
                  const checkers::RowAccount* rows = nullptr);

}  // namespace harness
