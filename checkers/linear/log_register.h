// Models a key that holds a text, with put and append, as a register with compare-and-set. An append that some read
// shows becomes a compare-and-set from the text that preceded the append. An append that no read shows becomes a write
// that nobody read.
//
// This model is sound only if each text splits into appends in one way: no two written texts are equal, and none is a
// prefix of another.
#pragma once

#include <optional>
#include <span>
#include <vector>

#include "checkers/linear/finding.h"
#include "checkers/linear/linearizability.h"

namespace checkers::linear {

struct LogRegister {
  bool applies = false;
  // Set if a read's text is not a valid sequence of appends. The finding's positions refer to the original history.
  std::optional<Finding> finding;
  std::vector<Operation> operations;  // the register's operations, in the order of the `positions` given
  Value initial = 0;
};

// Takes O(bytes of all texts that reads returned).
LogRegister as_register(const History& history, std::span<const uint32_t> positions);

}  // namespace checkers::linear
