#include "checkers/transactions/decide.h"

#include <algorithm>
#include <optional>
#include <set>

#include "checkers/transactions/causality.h"
#include "checkers/transactions/cycles.h"
#include "checkers/transactions/order_search.h"
#include "checkers/transactions/weak_levels.h"

namespace checkers::transactions {
namespace {

constexpr size_t kMostRefutations = 200;  // the most proofs of violation that are collected for one model

// Maps an isolation level to an equivalent one that the search supports. Equivalent means that both forbid the same
// cycles. Returns nullopt if there is none.
std::optional<Level> searched_as(Level level) {
  switch (level) {
    case Level::kReadUncommitted:
    case Level::kCursorStability:
    case Level::kSnapshotIsolation:
      return level;
    case Level::kReadCommitted:
    case Level::kMonotonicAtomicView:
    case Level::kReadAtomic:
    case Level::kCausalCerone:
    case Level::kCausal:
      return Level::kReadCommitted;
    case Level::kConsistentView:
    case Level::kParallelSnapshotIsolation:
      return Level::kConsistentView;
    case Level::kRepeatableRead:
    case Level::kSerializable:
      return Level::kSerializable;
    default:
      return {};
  }
}

const Flaw* anomaly_against(const Steps& steps, const Facts& facts, const Model& model) {
  for (const Flaw& anomaly : facts.anomalies) {
    if (rules_out(certain_anomaly(steps, anomaly), Order::kFree, model)) return &anomaly;
  }
  return nullptr;
}

Decision decide_read_uncommitted_on_lists(const Steps& steps, const Model& model) {
  Graph graph(static_cast<uint32_t>(steps.all.size()));
  add_certain_write_order(steps, graph);
  if (model.order != Order::kFree) add_time(steps, graph);
  graph.finish();
  Decision decision;
  for (const Cycle& cycle : find_cycles(graph, model.order)) {
    if (cycle.order <= model.order) decision.refutations.push_back(refutation_of(cycle, model));
  }
  return decision;
}

// Decides whether the model holds. Reads with two possible sources (Steps::ambiguous) are ignored.
Decision decide_as_told(const Steps& steps, const Facts& facts, const Model& model, size_t most, Budget& budget) {
  if (steps.on_lists && model.level == Level::kReadUncommitted) return decide_read_uncommitted_on_lists(steps, model);
  Decision decision = search_orders(steps, facts.graph, {*searched_as(model.level), model.order}, most, budget);
  for (Refutation& refutation : decision.refutations) refutation.model = model;
  if (!decision.refutations.empty() || !decision.cut_short.empty() || anomaly_against(steps, facts, model) != nullptr)
    return decision;
  if (model.level == Level::kCausal || model.level == Level::kCausalCerone)
    return decide_causality(steps, facts.graph, model, budget);
  if (model.level == Level::kCursorStability) decision.refutations = overtaken_updates(steps, model);
  if (model.level == Level::kReadAtomic || model.level == Level::kMonotonicAtomicView)
    decision.refutations = fractured_reads(steps, facts.graph, model);
  return decision;
}

// Searches for an interpretation of the ambiguous reads under which the isolation model holds. A read is ambiguous if
// it returned the initial value and some transaction also wrote that value. Its source is then either the initial state
// or that write.
//
// The search starts with the sources that the timing suggests. It changes a read's source only if the reader is
// involved in a violation.
class Sources {
 public:
  Sources(const Steps& steps, const Model& model, Budget& budget)
      : steps_(steps), model_(model), budget_(budget), fixed_(steps.ambiguous.size(), false) {
    for (const Ambiguous& read : steps.ambiguous)
      written_.push_back(steps.all[steps.versions[read.version].writer].called() < steps.all[read.reader].called());
  }

  Decision find() {
    const std::set<uint32_t> against = search();
    if (budget_.is_spent() || against.empty()) return {{}, budget_.why()};
    return {{{Anomaly::kNoOrder, Order::kFree, model_, {against.begin(), against.end()}, {}}}, ""};
  }

 private:
  // Checks the model, assuming the current source for each ambiguous read. Returns the transactions that violate it.
  // The result is empty if there are none, or if the budget is spent.
  std::set<uint32_t> try_sources() {
    constexpr size_t kWorkToBuild = 10;  // what building the graph costs in budget units, per read or write
    if (!budget_.spend(kWorkToBuild * steps_.steps.size())) return {};
    Steps steps = steps_;
    for (size_t i = 0; i < written_.size(); ++i) {
      const Ambiguous& read = steps.ambiguous[i];
      steps.steps[read.step].what = written_[i] ? read.version : kInitial;
      if (written_[i]) steps.all[steps.versions[read.version].writer].happened = true;
    }
    const Facts facts = facts_of(steps);
    if (const Flaw* anomaly = anomaly_against(steps, facts, model_))
      return {anomaly->transaction, anomaly->second == kNone ? anomaly->transaction : anomaly->second};
    const Decision decision = decide_as_told(steps, facts, model_, 1, budget_);
    if (decision.refutations.empty()) return {};
    return {decision.refutations[0].transactions.begin(), decision.refutations[0].transactions.end()};
  }

  // Tries other sources for the ambiguous reads that are not fixed yet. Returns the transactions that break the model
  // under every choice tried. The result is empty if some choice satisfies the model, or if the budget is spent.
  std::set<uint32_t> search() {
    const std::set<uint32_t> first = try_sources();
    std::set<uint32_t> against = first;
    std::vector<size_t> tried;
    for (size_t i = 0; i < written_.size() && !against.empty(); ++i) {
      const uint32_t reader = steps_.ambiguous[i].reader;
      if (fixed_[i] || first.count(reader) == 0) continue;
      tried.push_back(i);
      fixed_[i] = true;
      written_[i].flip();
      std::set<uint32_t> then = search();
      written_[i].flip();
      if (then.count(reader) == 0) {  // the model now holds, or the remaining violations do not involve this reader
        against = std::move(then);
        break;
      }
      against.merge(then);
    }
    for (const size_t i : tried) fixed_[i] = false;
    return against;
  }

  const Steps& steps_;
  const Model model_;
  Budget& budget_;
  // Both are indexed by ambiguous read. `written_` is true if the read is assumed to have seen the write, and false for
  // the initial state. `fixed_` is true if deeper levels of the search must not change that assumption.
  std::vector<bool> written_, fixed_;
};

}  // namespace

Facts facts_of(const Steps& steps) {
  Facts facts{Graph(static_cast<uint32_t>(steps.all.size()), steps.steps.size() + 5 * steps.all.size()), {}};
  steps.on_lists ? look_at_lists(steps, facts.graph, facts.anomalies)
                 : look_at_registers(steps, facts.graph, facts.anomalies);
  add_time(steps, facts.graph);
  facts.graph.finish();
  return facts;
}

Refutation refutation_of(const Cycle& cycle, const Model& model) {
  Refutation refutation{cycle.anomaly, cycle.order, model, {}, {{cycle.hops}}};
  for (const Hop& hop : cycle.hops) refutation.transactions.push_back(hop.from);
  std::ranges::sort(refutation.transactions);
  return refutation;
}

bool can_be_decided(const Model& model) { return searched_as(model.level).has_value(); }

Decision decide(const Steps& steps, const Facts& facts, const Model& model, Budget& budget) {
  Decision decision = decide_as_told(steps, facts, model, kMostRefutations, budget);
  const bool holds =
      decision.refutations.empty() && decision.cut_short.empty() && !anomaly_against(steps, facts, model);
  if (holds && !steps.ambiguous.empty()) decision = Sources(steps, model, budget).find();
  decision.advice = budget.advice();
  return decision;
}

}  // namespace checkers::transactions
