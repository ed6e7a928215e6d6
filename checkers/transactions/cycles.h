// Finds and classifies cycles in the dependency graph of transactions.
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
Edges edges_of(Order order);  // the edges that `order` adds: none, process or real time

// Classifies a cycle by its edges. If several anomalies fit, it gets the name of the worst.
Cycle named(std::vector<Hop> hops);

// Finds the worst cycles of each strongly connected component, for each Order; small components first. If a search
// would take long, a cycle may get a milder name than it deserves, but never a worse one.
std::vector<Cycle> find_cycles(const Graph& graph);

// Splits each transaction n into two points: its start 2n and its commit 2n + 1. Under snapshot isolation a transaction
// reads what was committed before its start, so any write that it missed was committed after its start. A cycle of
// these points has no two rw edges in a row.
Graph in_two_points(const Graph& graph);

}  // namespace checkers::transactions
