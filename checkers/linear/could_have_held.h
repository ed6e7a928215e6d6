// Finds the answers that would have been right in place of the one that breaks linearizability.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "checkers/linear/linearizability.h"

namespace checkers::linear {

struct WrongAnswer {
  size_t operation = 0;  // the position of a read, compare-and-set or transaction of the violation
  int32_t key = 0;
  Value found = 0;
  // The key can have held no other value. These are exactly the values with which the history is linearizable up to
  // this answer. There may be more only if an earlier answer is wrong too, or if the history is long or hard to search.
  std::vector<Value> possible = {};
  std::vector<std::string> texts = {};  // if the history has texts, the values above are positions in this list
};

// Returns nothing if there are too many possibilities. Takes one pass over the history per operation of the violation,
// and a bounded amount of searching.
std::optional<WrongAnswer> could_have_held(const History& history, const Violation& violation, const CheckOptions& how);

}  // namespace checkers::linear
