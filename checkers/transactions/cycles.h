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

// Finds the cycles with the most severe anomalies in each strongly connected component. It searches with data
// dependencies alone, with process order added, and with real-time order added. Small components come first. A search
// that hits its limit may report a milder anomaly than the worst one present.
// `widest` is the order that includes the others.
std::vector<Cycle> find_cycles(const Graph& graph, Order widest = Order::kTime);

// Returns the graph for checking snapshot isolation, in which each transaction n is split into its start (vertex 2n)
// and its commit (vertex 2n + 1). A transaction sees only what was committed before its start, so an rw edge leads from
// the reader's start to the writer's commit. As a result, no cycle of this graph has two rw edges in a row.
Graph in_two_points(const Graph& graph);

}  // namespace checkers::transactions
