// `harness bench ring`: measures how evenly each kind of hash ring spreads the slots over the nodes. It starts no
// nodes, but calls their ring code with made-up node names.
#include <fmt/format.h>

#include "harness/report/terminal.h"
#include "harness/report/text.h"
#include "node/ring/balance.h"
#include "tests/bench/bench.h"

namespace harness {

namespace {

struct Column {
  node::RingKind kind;
  double published[3];  // the published load-balancing efficiency with 5, 10 and 30 nodes
};
constexpr auto kTokens = node::RingKind::Cut::kTokens;
constexpr auto kEqual = node::RingKind::Cut::kEqual;
// The kinds of rings to compare, from §6.2 of the Dynamo paper: strategy 1 with T tokens per node, and strategy 3 with
// Q partitions in all.
constexpr Column kColumns[] = {
    {{kTokens, 1}, {0.73, 0.56, 0.45}},   {{kTokens, 6}, {0.80, 0.73, 0.64}},   {{kTokens, 16}, {0.87, 0.81, 0.76}},
    {{kTokens, 64}, {0.92, 0.90, 0.86}},  {{kTokens, 128}, {0.95, 0.93, 0.90}}, {{kEqual, 256}, {1.00, 0.98, 0.95}},
    {{kEqual, 1024}, {1.00, 0.99, 0.98}},
};
constexpr int kMembers[3] = {5, 10, 30};
constexpr double kTolerance = 0.03;

// Builds a routing table for made-up members. The seed changes the members' names, and so the positions of their
// tokens.
node::RoutingTable table_of(const node::RingKind& kind, int members, int seed) {
  node::Options options;
  options.ring = kind;
  for (int i = 1; i <= members; ++i) options.peers.push_back({fmt::format("s{}n{}", seed, i), "-"});
  return node::RoutingTable::first(options);
}

// Returns how many seeds to try. A seed changes only the nodes' names. A ring of equal partitions does not depend on
// the names, so one seed is enough for it.
int seeds_for(const node::RingKind& kind, int seeds) { return kind.cut == kEqual ? 1 : seeds; }

double mean_efficiency(const node::RingKind& kind, int members, int seeds) {
  seeds = seeds_for(kind, seeds);
  double sum = 0;
  for (int seed = 1; seed <= seeds; ++seed) sum += node::balance_of(table_of(kind, members, seed)).efficiency;
  return sum / seeds;
}

// Returns the load-balancing efficiency of a ring that grew from three nodes, one join at a time. It is the mean over
// all seeds.
double grown_efficiency(const node::RingKind& kind, int members, int seeds) {
  seeds = seeds_for(kind, seeds);
  double sum = 0;
  for (int seed = 1; seed <= seeds; ++seed) {
    node::RoutingTable table = table_of(kind, 3, seed);
    for (int i = 4; i <= members; ++i) {
      table.members.push_back({fmt::format("s{}n{}", seed, i), "-", node::Member::State::kJoining});
      table.begin_change();
      table.end_change();
    }
    sum += node::balance_of(table).efficiency;
  }
  return sum / seeds;
}

}  // namespace

int bench_ring(const BenchFlags& flags) {
  const int seeds = flags.seeds.value_or(100);
  Terminal terminal(stdout);
  terminal.print_line(fmt::format(
      "Balance of rings, N=3: mean over largest of the slots that members keep; 1 is perfect. Means of {} seeds.\n",
      seeds));
  const auto line = [](const std::string& members, auto&& cell) {
    std::string text = "  " + pad(members, 26);
    for (const Column& column : kColumns) text += pad_left(cell(column), 13);
    return text;
  };
  terminal.print_line(
      terminal.paint(Colour::kDim, line("members", [](const Column& c) { return c.kind.to_string(); })));
  bool reached = true;
  for (size_t i = 0; i < 3; ++i) {
    const std::string members = std::to_string(kMembers[i]);
    terminal.print_line(line(members + ", all from the start", [&](const Column& column) {
      const double efficiency = mean_efficiency(column.kind, kMembers[i], seeds);
      const bool good = efficiency >= column.published[i] - kTolerance;
      reached = reached && good;
      return fmt::format("{:.3f}{}", efficiency, good ? "" : " low");
    }));
    terminal.print_line(terminal.paint(Colour::kDim, line("  published", [&](const Column& column) {
                                         return fmt::format("{:.2f}", column.published[i]);
                                       })));
    terminal.print_line(line("  grown from 3, one by one", [&](const Column& column) {
      return fmt::format("{:.3f}", grown_efficiency(column.kind, kMembers[i], seeds));
    }));
  }
  terminal.print_line(
      fmt::format("\n  every ring that is whole from the start within {:.2f} of the published figure, or better: {}",
                  kTolerance, reached ? "yes" : "no"));
  return reached ? 0 : 1;
}

}  // namespace harness
