// Pairs the faults of a history with the records that end them.
#pragma once

#include <vector>

#include "checkers/history.h"

namespace checkers {

// A fault that can keep nodes apart, on one of the nodes that it names.
struct Disturbance {
  const Event* fault = nullptr;
  Value node = {};  // null if the fault names no nodes
  Nanos undone = Nanos::max();
};

// `records` are the events of the nemesis. The result is in the order of their beginnings.
std::vector<Disturbance> disturbances_in(const std::vector<const Event*>& records);

}  // namespace checkers
