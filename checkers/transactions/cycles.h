// Transactions that must all come before each other: which kinds of cycles there are, and a short one of each.
#pragma once

#include <vector>

#include "checkers/transactions/graph.h"
#include "checkers/transactions/models.h"

namespace checkers::transactions {

struct Cycle {
  Anomaly anomaly;
  Order order;
  std::vector<Hop> hops;
};

inline constexpr Edges kData = only(Edge::kWw) | only(Edge::kWr) | only(Edge::kRw);
Edges edges_of(Order order);  // none, or those of process or time

// By what its edges are. A cycle of many names has that of the worst.
Cycle named(std::vector<Hop> hops);

// For each set of transactions that are in each other's way, and for each order, the worst cycles in it; those in small
// sets first. Some names may be milder than need be where a search would take long; none is worse.
std::vector<Cycle> find_cycles(const Graph& graph);

// Each transaction as two points, 2n its start and 2n + 1 its commit. Under snapshot isolation a transaction reads what
// was committed when it started, so that what it missed was committed after that. A cycle of points has no two rw in a
// row.
Graph in_two_points(const Graph& graph);

}  // namespace checkers::transactions
