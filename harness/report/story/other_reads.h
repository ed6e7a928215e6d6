// For a store that leaves no change logs: what the reads outside a proof show about where and when things went wrong.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "checkers/operations.h"

namespace harness {

// Says which nodes' final reads show `write`, or else when a read last did. For a removal it says that of the removed
// item. `reads` are the answered reads of the key, in order. Returns "" if there is nothing to say.
std::string who_shows(const checkers::Operation& write, const std::vector<const checkers::Operation*>& reads);

// Two successive reads of a counter, no later than the wrong sum `last`, between which the sum became wrong.
struct TurningPoint {
  const checkers::Operation* right = nullptr;  // null if the very first read is wrong
  const checkers::Operation* wrong = nullptr;
  int64_t error = 0;
};
TurningPoint turning_point_before(const checkers::Operation& last, const checkers::KeyOperations& all);

// A place where a counter went wrong: a wrong read, the right one before it if there is one, and the increments
// between.
struct Slip {
  std::vector<const checkers::Operation*> reads, increments;
  std::string text;  // a clause that begins with "; "
};
// Looks for such a place up to `last`, which returned a wrong sum. Returns nothing if it has too many increments.
std::optional<Slip> slip_before(const checkers::Operation& last, const checkers::KeyOperations& all);

}  // namespace harness
