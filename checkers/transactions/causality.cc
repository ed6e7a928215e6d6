#include "checkers/transactions/causality.h"

#include <algorithm>
#include <limits>
#include <set>
#include <span>
#include <tuple>
#include <utility>
#include <vector>

#include "checkers/sessions/shared_clocks.h"

namespace checkers::transactions {
namespace {

constexpr Edges kCauses = only(Edge::kWr) | only(Edge::kProcess);

// Calls visit(read, own) for each answered read, where `own` counts the transaction's earlier writes of that key.
class ReadsOfOthers {
 public:
  explicit ReadsOfOthers(const Steps& steps) : steps_(steps), own_(steps.keys.size(), 0) {}

  template <typename Visit>
  void each(uint32_t transaction, Visit visit) {
    for (const Step& step : steps_.of(transaction)) {
      own_[step.key] += step.write;
      if (!step.write && step.what != kUntold && step.what != kOdd) visit(step, own_[step.key]);
    }
    for (const Step& step : steps_.of(transaction)) own_[step.key] = 0;
  }

 private:
  const Steps& steps_;
  std::vector<uint32_t> own_;
};

// The edges from each cause to its direct effects. A read of a list has the writers of all its elements for causes, so
// each prefix of a list gets a joint.
Graph causes_of(const Steps& steps, const Graph& certain, Order order) {
  Graph causes(certain.transactions());
  const uint32_t first_joint = causes.size();
  for (uint32_t from = 0; from < certain.transactions(); ++from) {
    for (const Arrow arrow : certain.from(from)) {
      if (arrow.kind() == Edge::kWr ? !steps.on_lists : arrow.kind() == Edge::kProcess && order != Order::kFree)
        causes.add(from, arrow.to, arrow.kind());
    }
  }
  for (size_t state = 0; state < steps.shown.size(); ++state) {
    const uint32_t joint = causes.add_joint();
    if (steps.shown[state] == kNone) continue;  // the empty list
    causes.add(steps.versions[steps.shown[state]].writer, joint, Edge::kWr);
    causes.add(joint - 1, joint, Edge::kOn);
  }
  ReadsOfOthers reads(steps);
  for (uint32_t reader = 0; steps.on_lists && reader < steps.all.size(); ++reader) {
    reads.each(reader, [&](const Step& read, uint32_t own) {
      causes.add(first_joint + steps.longest[read.key].first_state + read.what - own, reader, Edge::kOn);
    });
  }
  causes.finish();
  return causes;
}

std::vector<uint32_t> causes_first(const Graph& causes) {
  std::vector<uint32_t> waiting(causes.size(), 0), order;
  for (uint32_t vertex = 0; vertex < causes.size(); ++vertex) {
    for (const Arrow arrow : causes.from(vertex)) ++waiting[arrow.to];
  }
  for (uint32_t vertex = 0; vertex < causes.size(); ++vertex) {
    if (waiting[vertex] == 0) order.push_back(vertex);
  }
  for (size_t i = 0; i < order.size(); ++i) {
    for (const Arrow arrow : causes.from(order[i])) {
      if (--waiting[arrow.to] == 0) order.push_back(arrow.to);
    }
  }
  return order;
}

// The causal pasts, as vector clocks. Transactions are put into rows in which each is a cause of the next, and a clock
// says how many of each row are in the past. With sessions, a row is a session.
class Pasts {
 public:
  struct Seat {
    uint32_t row = kNone, place = 0;  // places count from 1
  };

  Pasts(const Graph& causes, Order order, Budget& budget)
      : order_(causes_first(causes)),
        seats_(causes.transactions()),
        clocks_(seat_all(causes, order)),
        pasts_(causes.size()) {
    for (SharedClocks::Running& past : pasts_) past = clocks_.begin();
    for (const uint32_t vertex : order_) {
      if (!causes.is_joint(vertex)) clocks_.set(pasts_[vertex], seats_[vertex].row, seats_[vertex].place);
      const SharedClocks::Clock known = clocks_.keep(pasts_[vertex]);
      for (const Arrow arrow : causes.from(vertex)) clocks_.merge(pasts_[arrow.to], known, [](auto...) {});
      if (!budget.spend(1 + causes.from(vertex).size(), bytes())) return;
    }
  }

  const Seat& seat(uint32_t transaction) const { return seats_[transaction]; }
  // How many transactions of `row` are in the past of `transaction`.
  uint32_t known(uint32_t transaction, uint32_t row) const {
    return clocks_.at(pasts_[transaction].clock, row) - (row == seats_[transaction].row ? 1 : 0);
  }
  bool is_before(uint32_t cause, uint32_t effect) const { return seat(cause).place <= known(effect, seat(cause).row); }
  size_t bytes() const { return clocks_.bytes(); }

 private:
  // Returns the number of rows.
  uint32_t seat_all(const Graph& causes, Order order) {
    uint32_t rows = 0;
    for (const uint32_t vertex : order_) {
      if (causes.is_joint(vertex)) continue;
      if (seats_[vertex].row == kNone) seats_[vertex] = {rows++, 1};
      const auto arrows = causes.from(vertex);
      const auto next = std::ranges::find_if(arrows, [&](const Arrow& arrow) {
        return !causes.is_joint(arrow.to) && seats_[arrow.to].row == kNone &&
               (order == Order::kFree || arrow.kind() == Edge::kProcess);
      });
      if (next != arrows.end()) seats_[next->to] = {seats_[vertex].row, seats_[vertex].place + 1};
    }
    return rows;
  }

  const std::vector<uint32_t> order_;
  std::vector<Seat> seats_;
  SharedClocks clocks_;
  std::vector<SharedClocks::Running> pasts_;  // each includes its own transaction
};

class CausalCheck {
 public:
  CausalCheck(const Steps& steps, const Graph& certain, const Model& model, Budget& budget)
      : steps_(steps),
        model_(model),
        budget_(budget),
        causes_(causes_of(steps, certain, model.order)),
        pasts_(causes_, model.order, budget),
        reads_(steps) {}

  Decision decide() {
    index_writes();
    Graph orders = reopened(causes_);
    for (uint32_t reader = 0; reader < steps_.all.size() && found_.size() < kMaxProofs && !budget_.is_spent();
         ++reader) {
      for_each_known_write(reader, [&](const Step& read, uint32_t version) { compare(reader, read, version, orders); });
    }
    if (found_.empty() && !budget_.is_spent()) find_cycles(orders);
    const bool refuted = !found_.empty();
    return {std::move(found_), refuted ? "" : budget_.why()};
  }

 private:
  static constexpr size_t kMaxProofs = 20;  // each takes a search of the whole graph

  struct Write {
    uint32_t key, row, place, version;
    auto operator<=>(const Write&) const = default;
  };

  uint32_t writer(uint32_t version) const { return steps_.versions[version].writer; }

  void index_writes() {
    for (uint32_t version = 0; version < steps_.versions.size(); ++version) {
      const Version& one = steps_.versions[version];
      const auto [row, place] = pasts_.seat(one.writer);
      if (one.last && steps_.all[one.writer].happened) writes_.push_back({one.key, row, place, version});
    }
    std::sort(writes_.begin(), writes_.end());
    rows_of_key_.resize(steps_.keys.size());
    for (const Write& write : writes_) {
      std::vector<std::span<const Write>>& rows = rows_of_key_[write.key];
      if (rows.empty() || rows.back().front().row != write.row) rows.emplace_back(&write, 0);
      rows.back() = {rows.back().data(), rows.back().size() + 1};
    }
  }

  // For each read, visits the last write of its key that each row has in the reader's past.
  template <typename Visit>
  void for_each_known_write(uint32_t reader, Visit visit) {
    reads_.each(reader, [&](const Step& read, uint32_t own) {
      if (own > 0) return;
      budget_.spend(1 + rows_of_key_[read.key].size(), pasts_.bytes() + kBytesPerOrder * forced_);
      for (const std::span<const Write> row : rows_of_key_[read.key]) {
        const auto unknown = std::ranges::upper_bound(row, pasts_.known(reader, row.front().row), {}, &Write::place);
        if (unknown != row.begin()) visit(read, std::prev(unknown)->version);
      }
    });
  }

  // `version` is in the past of `reader`. So `read` must show it, or a later one.
  void compare(uint32_t reader, const Step& read, uint32_t version, Graph& orders) {
    const uint32_t place = steps_.versions[version].place;
    if (steps_.on_lists ? place == 0 || place > read.what : read.what == kInitial) {
      if (std::exchange(last_blamed_, reader) != reader) refute({missed_cause(writer(version), reader)});
    } else if (!steps_.on_lists && version != read.what && !pasts_.is_before(writer(version), writer(read.what))) {
      orders.add(writer(version), writer(read.what), Edge::kWw);
      ++forced_;
    }
  }

  void find_cycles(Graph& orders) {
    constexpr Edges kAll = kCauses | only(Edge::kWw);
    orders.finish();
    for (const std::vector<uint32_t>& circle : strong_components(orders, kAll)) {
      if (found_.size() == kMaxProofs) return;
      const Graph part = part_of(orders, circle);
      std::vector<Hop> cycle = shortest_cycle(part, 0, kAll);
      // The first transaction may lie far from the violation, but an order of writes in its cycle hardly does.
      cycle = shortest_cycle(part, std::ranges::find(cycle, Edge::kWw, &Hop::edge)->from, kAll);
      for (Hop& hop : cycle) hop.from = circle[hop.from];
      refute(cases_of(without_detours(cycle)));
    }
  }

  // For each order of writes in the cycle, adds the case that the opposite order held.
  std::vector<Case> cases_of(const std::vector<Hop>& cycle) {
    std::vector<Case> cases = {{cycle}};
    for (size_t i = 0; i < cycle.size(); ++i) {
      if (cycle[i].edge != Edge::kWw) continue;
      const auto [reader, missed, shown] = read_that_orders(cycle[i].from, cycle[(i + 1) % cycle.size()].from);
      const auto rest = static_cast<uint32_t>(cases.size() - 1);
      cases.push_back(missed_cause(cycle[i].from, reader));
      cases.push_back({{}, {{missed, missed}, {shown, shown}}, {rest, rest + 1}});
    }
    return cases;
  }

  // A transaction with `earlier` in its past that read from `later`, and the two versions.
  std::tuple<uint32_t, uint32_t, uint32_t> read_that_orders(uint32_t earlier, uint32_t later) {
    std::tuple<uint32_t, uint32_t, uint32_t> found = {kNone, kNone, kNone};
    for (const Arrow arrow : causes_.from(later)) {
      const uint32_t reader = arrow.to;
      for_each_known_write(reader, [&](const Step& read, uint32_t version) {
        if (writer(version) == earlier && read.what != kInitial && writer(read.what) == later)
          found = std::min(found, {reader, version, read.what});
      });
    }
    return found;
  }

  // The cycle in which `reader` misses a write of `cause`.
  Case missed_cause(uint32_t cause, uint32_t reader) const {
    size_t unlimited = std::numeric_limits<size_t>::max();
    std::vector<Hop> hops = without_detours(shortest_way(causes_, cause, reader, kCauses, unlimited));
    hops.push_back({reader, Edge::kRw});
    return {std::move(hops)};
  }

  // Several steps along one process are one step.
  static std::vector<Hop> without_detours(std::vector<Hop> hops) {
    const auto along = [](const Hop& a, const Hop& b) { return a.edge == Edge::kProcess && b.edge == Edge::kProcess; };
    hops.erase(std::unique(hops.begin(), hops.end(), along), hops.end());
    return hops;
  }

  void refute(std::vector<Case> cases) {
    std::set<uint32_t> all;
    Order order = Order::kFree;
    for (const Case& one : cases) {
      for (const Hop& hop : one.cycle) {
        all.insert(hop.from);
        if (hop.edge == Edge::kProcess) order = Order::kProcess;
      }
    }
    found_.push_back({Anomaly::kCausalityViolation, order, model_, {all.begin(), all.end()}, std::move(cases)});
  }

  static constexpr size_t kBytesPerOrder = 16;

  const Steps& steps_;
  const Model model_;
  Budget& budget_;
  const Graph causes_;
  const Pasts pasts_;
  ReadsOfOthers reads_;
  std::vector<Write> writes_;
  std::vector<std::vector<std::span<const Write>>> rows_of_key_;  // parts of `writes_`
  size_t forced_ = 0;                                             // the orders of writes that reads have forced
  uint32_t last_blamed_ = kNone;
  std::vector<Refutation> found_;
};

}  // namespace

Decision decide_causality(const Steps& steps, const Graph& certain, const Model& model, Budget& budget) {
  return CausalCheck(steps, certain, model, budget).decide();
}

}  // namespace checkers::transactions
