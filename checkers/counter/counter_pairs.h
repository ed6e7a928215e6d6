// A linearizable counter never takes back what a read has counted, not even an increment of unknown outcome.
#pragma once

#include "checkers/counter/counter_history.h"
#include "checkers/explain.h"

namespace checkers {

// Compares each read with the last one that returned before it began: they may differ only by adds that can have taken
// effect between them. Takes O(n log n).
void check_pairs_of_reads(const CounterHistory& counter, Findings& findings);

}  // namespace checkers
