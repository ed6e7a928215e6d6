// What must come before what, as a graph. Its first vertices are transactions; others are joints, which stand between
// many that all come before many: r readers and w writers need r + w edges then, not r × w.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

namespace checkers::transactions {

enum class Edge : uint8_t {
  kWw,       // installed the version before that of the other
  kWr,       // wrote what the other read
  kRw,       // read what the other replaced
  kProcess,  // was answered before the other began, of the same process
  kTime,     // the same of any two processes
  kOn,       // from a joint: what the edge that led to it was
};

using Edges = uint8_t;  // a set of them
constexpr Edges only(Edge edge) { return static_cast<Edges>(1 << static_cast<int>(edge)); }

struct Arrow {
  uint32_t to : 29;
  uint32_t edge : 3;
  Edge kind() const { return static_cast<Edge>(edge); }
};

class Graph {
 public:
  // Edges are added in any order; then `finish`, once. Vertices below `transactions` are no joints.
  // `edges`: how many there may be, to save memory.
  explicit Graph(uint32_t transactions, size_t edges = 0) : transactions_(transactions), vertices_(transactions) {
    drawn_.reserve(edges);
  }
  uint32_t add_joint() { return vertices_++; }
  void add(uint32_t from, uint32_t to, Edge edge) { drawn_.push_back({from, {to, static_cast<uint8_t>(edge)}}); }
  // Each of `before` comes before each of `after` but itself. Both ascend; nobody is in one of them twice.
  void add_all(std::span<const uint32_t> before, std::span<const uint32_t> after, Edge edge);
  void finish();

  uint32_t size() const { return vertices_; }
  uint32_t transactions() const { return transactions_; }
  size_t edges() const { return arrows_.size(); }
  bool is_joint(uint32_t vertex) const { return vertex >= transactions_; }
  std::span<const Arrow> from(uint32_t vertex) const {
    return {arrows_.data() + offsets_[vertex], offsets_[vertex + 1] - offsets_[vertex]};
  }

 private:
  struct Drawn {
    uint32_t from;
    Arrow arrow;
  };

  uint32_t transactions_, vertices_;
  std::vector<Drawn> drawn_;
  std::vector<uint32_t> offsets_;
  std::vector<Arrow> arrows_;
};

// Sets of vertices that all come before each other by edges of these kinds: the strongly connected components of more
// than one vertex (Tarjan 1972). Each ascends.
std::vector<std::vector<uint32_t>> circles(const Graph& graph, Edges edges);

// A part of a graph: these vertices, which ascend, and the edges between them. Vertex i of it is vertices[i].
Graph part_of(const Graph& graph, const std::vector<uint32_t>& vertices);

// The same graph, to which more can be added before it is finished again.
Graph reopened(const Graph& graph);

struct Hop {
  uint32_t from = 0;  // transaction
  Edge edge = Edge::kWw;
};
// A cycle through `start` with the fewest transactions; empty: there is none. The i-th hop leads to where the next one
// comes from, the last to the first.
std::vector<Hop> shortest_cycle(const Graph& graph, uint32_t start, Edges edges);
// The shortest way from one vertex to another, likewise; `steps` are taken off for each edge looked at, and at 0 it
// gives up.
std::vector<Hop> shortest_way(const Graph& graph, uint32_t from, uint32_t to, Edges edges, size_t& steps);

}  // namespace checkers::transactions
