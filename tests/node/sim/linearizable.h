// Checks by brute force whether a history of one register is linearizable (Herlihy, Wing 1990). It handles some dozens
// of operations, and shares no code with checkers/ or the node.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace node::sim {

struct RegisterOperation {
  bool write = false;
  std::string value;  // the value written or read; "" means deleted or never written
  uint64_t began = 0;
  // When the operation was answered. UINT64_MAX marks an unanswered write, which may take effect at any later time, or
  // never.
  uint64_t ended = UINT64_MAX;
};

// All `began` and `ended` times in the history must be distinct.
bool linearizable(const std::vector<RegisterOperation>& history);

}  // namespace node::sim
