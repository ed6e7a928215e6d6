// How evenly a table spreads the slots over its members.
#pragma once

#include <vector>

#include "node/ring/routing_table.h"

namespace node {

struct Balance {
  std::vector<int> kept;   // per member: the number of slots that it is a home of
  std::vector<int> first;  // per member: the number of slots that it is the first home of
  // The members' mean load divided by the largest load, both relative to weight. 1 is perfect. At 0.5 some member keeps
  // twice its share, so that member's disk fills up when the cluster is half full.
  double efficiency = 0;
};

// Measures the current owners, ignoring a membership change in progress.
Balance balance_of(const RoutingTable& table);

}  // namespace node
