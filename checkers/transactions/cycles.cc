#include "checkers/transactions/cycles.h"

#include <algorithm>

namespace checkers::transactions {
namespace {

constexpr Edges kWrites = only(Edge::kWw);
constexpr Edges kWritesAndReads = only(Edge::kWw) | only(Edge::kWr);
constexpr size_t kSearchSteps = 2'000'000;  // the search limit for one kind of cycle in one component
constexpr size_t kStarts = 8;

// Looks for the worst cycles in one strongly connected component.
class Search {
 public:
  // `names` maps the vertices of `part` to those of the whole graph.
  Search(const Graph& part, const std::vector<uint32_t>& names, Order order, std::vector<Cycle>& found)
      : part_(part), names_(names), order_(order), more_(edges_of(order)), found_(found) {}

  void search() {
    bool any = add(shortest_in(part_, kWrites | more_));
    any |= add(shortest_with(Edge::kWr));
    any |= add(shortest_with(Edge::kRw));
    if (any || add(in_points())) return;
    add(shortest_in(part_, kData | more_));
  }

 private:
  bool add(const std::vector<Hop>& hops) {
    if (hops.empty()) return false;
    Cycle cycle = named(with_plainest_edges(hops));
    if (cycle.order != order_) return true;
    const auto same = [&](Anomaly other) { return other == cycle.anomaly; };
    if (std::any_of(anomalies_.begin(), anomalies_.end(), same)) return true;
    anomalies_.push_back(cycle.anomaly);
    for (Hop& hop : cycle.hops) hop.from = names_[hop.from];
    found_.push_back(std::move(cycle));
    return true;
  }

  // Returns the cycle with each edge replaced by the simplest one between the same two transactions. Data dependencies
  // (ww, wr, rw) are preferred to process and real-time edges.
  std::vector<Hop> with_plainest_edges(std::vector<Hop> hops) const {
    for (size_t i = 0; i < hops.size(); ++i) {
      const uint32_t to = hops[(i + 1) % hops.size()].from;
      for (const Arrow arrow : part_.from(hops[i].from)) {
        if (arrow.to == to && arrow.kind() <= Edge::kRw) hops[i].edge = std::min(hops[i].edge, arrow.kind());
      }
    }
    return hops;
  }

  // Finds a short cycle in the smallest strongly connected component. It tries the first few vertices of that component
  // as starting points, and returns the shortest cycle found.
  static std::vector<Hop> shortest_in(const Graph& graph, Edges edges) {
    const auto all = strong_components(graph, edges);
    if (all.empty()) return {};
    const auto& smallest = *std::min_element(
        all.begin(), all.end(), [](const auto& one, const auto& other) { return one.size() < other.size(); });
    const Graph circle = part_of(graph, smallest);
    std::vector<Hop> best;
    for (uint32_t start = 0; start < std::min<size_t>(kStarts, circle.transactions()); ++start) {
      std::vector<Hop> hops = shortest_cycle(circle, start, edges);
      if (!hops.empty() && (best.empty() || hops.size() < best.size())) best = std::move(hops);
      if (best.size() == 2) break;
    }
    for (Hop& hop : best) hop.from = smallest[hop.from];
    return best;
  }

  // Finds a short cycle through one edge of the kind `edge`. The rest of the cycle may use ww and wr edges, and process
  // or real-time edges if the current Order includes them.
  std::vector<Hop> shortest_with(Edge edge) const {
    std::vector<Hop> best;
    size_t steps = kSearchSteps, tries = 0;
    for (uint32_t from = 0; from < part_.transactions(); ++from) {
      for (const Arrow arrow : part_.from(from)) {
        if (arrow.kind() != edge) continue;
        std::vector<Hop> way = shortest_way(part_, arrow.to, from, kWritesAndReads | more_, steps);
        if (way.empty() && steps > 0) continue;
        if (!way.empty() && (best.empty() || way.size() + 1 < best.size())) {
          best = std::move(way);
          best.insert(best.begin(), {from, edge});
        }
        if (steps == 0 || best.size() == 2 || ++tries == kStarts) return best;
      }
    }
    return best;
  }

  std::vector<Hop> in_points() const {
    std::vector<Hop> hops = shortest_in(in_two_points(part_), kData | more_);
    for (Hop& hop : hops) hop.from /= 2;
    return hops;
  }

  const Graph& part_;
  const std::vector<uint32_t>& names_;
  const Order order_;
  const Edges more_;
  std::vector<Cycle>& found_;
  std::vector<Anomaly> anomalies_;  // the anomalies found in this component
};

}  // namespace

Graph in_two_points(const Graph& graph) {
  Graph points(2 * graph.transactions());
  while (points.size() < 2 * graph.size()) points.add_joint();
  for (uint32_t vertex = 0; vertex < graph.size(); ++vertex) {
    const uint32_t start = 2 * vertex, commit = start + 1;
    if (!graph.is_joint(vertex)) points.add(start, commit, Edge::kOn);
    for (const Arrow arrow : graph.from(vertex)) {
      if (arrow.kind() == Edge::kOn) {
        points.add(start, 2 * arrow.to, Edge::kOn);
        points.add(commit, 2 * arrow.to + 1, Edge::kOn);
      } else if (arrow.kind() == Edge::kRw) {
        points.add(start, 2 * arrow.to + 1, Edge::kRw);
      } else {
        points.add(commit, 2 * arrow.to, arrow.kind());
      }
    }
  }
  points.finish();
  return points;
}

Edges edges_of(Order order) {
  return order == Order::kFree ? Edges{0} : only(order == Order::kProcess ? Edge::kProcess : Edge::kTime);
}

// Of several anomalies, std::max() must give the mildest.
static_assert(std::ranges::is_sorted(std::array{Anomaly::kG0, Anomaly::kG1c, Anomaly::kGSingle, Anomaly::kGNonadjacent,
                                                Anomaly::kG2}));

Cycle named(std::vector<Hop> hops) {
  size_t missed = 0;
  bool in_a_row = false, reads = false;
  Order order = Order::kFree;
  for (size_t i = 0; i < hops.size(); ++i) {
    const Edge edge = hops[i].edge;
    missed += edge == Edge::kRw;
    reads = reads || edge == Edge::kWr;
    in_a_row = in_a_row || (edge == Edge::kRw && hops[(i + 1) % hops.size()].edge == Edge::kRw);
    if (edge == Edge::kProcess) order = std::max(order, Order::kProcess);
    if (edge == Edge::kTime) order = Order::kTime;
  }
  const Anomaly anomaly = missed == 1  ? Anomaly::kGSingle
                          : in_a_row   ? Anomaly::kG2
                          : missed > 1 ? Anomaly::kGNonadjacent
                          : reads      ? Anomaly::kG1c
                                       : Anomaly::kG0;
  return {anomaly, order, std::move(hops)};
}

std::vector<Cycle> find_cycles(const Graph& graph, Order widest) {
  // Compute the strongly connected components only once, using all kinds of edges. Leaving out some kinds later can
  // only split these components further.
  auto all = strong_components(graph, kData | edges_of(widest));
  std::stable_sort(all.begin(), all.end(), [](const auto& a, const auto& b) { return a.size() < b.size(); });
  std::vector<Cycle> found;
  for (const auto& circle : all) {
    const Graph part = part_of(graph, circle);
    for (const Order order : {Order::kFree, Order::kProcess}) {
      for (std::vector<uint32_t>& vertices : strong_components(part, kData | edges_of(order))) {
        const Graph within = part_of(part, vertices);
        for (uint32_t& vertex : vertices) vertex = circle[vertex];
        Search(within, vertices, order, found).search();
      }
    }
    Search(part, circle, Order::kTime, found).search();
  }
  return found;
}

}  // namespace checkers::transactions
