// What decides a simulated run, apart from its nodes, its clients and its faults.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>

#include "harness/simulation/world/budget.h"
#include "harness/simulation/world/network.h"

namespace harness::sim {

struct WorldSetup {
  uint64_t seed = 1;
  NetworkSetup network = {};
  Duration shortest_sync = std::chrono::microseconds(100);
  Duration longest_sync = std::chrono::milliseconds(2);
  bool audited = false;                              // also checks the invariants of audit.h and quorums.h
  std::optional<BudgetSetup> budget = std::nullopt;  // limits on events and memory; none if not set
  int first_number = 1;                              // the number in node 0's name: 1 gives "n1"
};

}  // namespace harness::sim
