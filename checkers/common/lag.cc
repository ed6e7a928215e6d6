#include "checkers/common/lag.h"

#include <algorithm>
#include <map>

#include "checkers/common/effects.h"

namespace checkers {
namespace {

// An operation of unknown outcome, or an unanswered attempt of one that was retried, can be carried out at any time.
Nanos latest_effect(const Operation& operation) {
  return !operation.is(Op::kRead) && may_land_late(operation) ? Nanos::max() : operation.end();
}

}  // namespace

Nanos settle_time(const TestInfo& test) {
  return test.convergence_limit < Nanos::max() / 2 ? test.convergence_limit + kStarved : Nanos::max();
}

Lag::Lag(const CheckerInput& input)
    : input_(input),
      grows_(std::ranges::any_of(input.operations.faults(),
                                 [](const Event* record) { return effect_of(*record) == Effect::kJoins; })),
      // An imported history names no nodes, and a node for Maelstrom may keep its data in a replicated service.
      replicated_(input.history.test.nodes.size() != 1 || input.history.test.has("standard-streams") || grows_),
      bounded_(input.promises.store.has_settle_time()),
      patience_(bounded_      ? settle_time(input.history.test)
                : replicated_ ? Nanos::max()
                              : Nanos(0)) {
  if (!bounded_ && !replicated_) return;
  std::vector<Unsettled> all;
  for (const Disturbance& each : disturbances_in(input.operations.faults())) all.push_back({each});
  if (patience_ < Nanos::max()) find_when_settled(all);
  Nanos settled{0};
  for (const Unsettled& each : all) {
    if (disturbances_.empty() || disturbances_.back().undone < each.undone) disturbances_.push_back(each);
    disturbances_.back().settled = settled = std::max(settled, each.settled);
  }
}

bool Lag::has_nodes_without_copy() const {
  const std::optional<int> copies = input_.promises.guarantees.copies;
  return copies && (grows_ || *copies < std::ssize(input_.history.test.nodes));
}

// As at the end of a run, the time to settle counts from when nodes answer again: all that have clients, and those that
// were down. Retries back off during a fault, so they may pause for as long again as it has lasted.
void Lag::find_when_settled(std::vector<Unsettled>& all) const {
  std::map<std::string, std::vector<const Operation*>> answered;
  for (const Operation& operation : input_.operations.all()) {
    if (operation.final()) continue;
    std::vector<const Operation*>& of_node = answered[operation.node()];
    if (operation.ok()) of_node.push_back(&operation);
  }
  for (Unsettled& each : all) {
    const Effect effect = effect_of(*each.fault);
    const auto is_asked = [&answered](const Value& node) { return answered.contains(node.string()); };
    const bool restarts = effect == Effect::kDown || effect == Effect::kDiskLost;
    if (restarts && !std::ranges::all_of(each.fault->value["nodes"].list(), is_asked)) continue;
    Nanos all_answer = each.undone;
    for (const auto& [node, operations] : answered) {
      const auto first = std::ranges::lower_bound(operations, each.undone, {}, &Operation::start);
      all_answer = std::max(all_answer, first == operations.end() ? Nanos::max() : (*first)->end());
    }
    if (all_answer < Nanos::max()) each.settled = all_answer + (each.undone - each.fault->time) + patience_;
  }
}

const Lag::Unsettled* Lag::longest_begun_by(Nanos time) const {
  const auto after =
      std::ranges::upper_bound(disturbances_, time, {}, [](const Unsettled& each) { return each.fault->time; });
  return after == disturbances_.begin() ? nullptr : &*std::prev(after);
}

// During a stall, nodes may take each other for dead without any fault.
std::optional<Cause> Lag::unrest(Nanos from, Nanos until) const {
  if (const Unsettled* longest = longest_begun_by(until); longest != nullptr && longest->settled >= from)
    return longest->undone >= from ? Cause{Cause::kFault, longest->fault} : Cause{Cause::kAssumedLag};
  if (patience_ == Nanos::max()) return Cause{Cause::kAssumedLag};
  const bool stalled = bounded_ && input_.history.lateness_during(from - patience_, until) > Stall::kMinLateness;
  return stalled ? std::optional(Cause{Cause::kBusyMachine}) : std::nullopt;
}

// During a fault a replica may lack a write of any age: it may be a stand-in, or have come back empty.
std::optional<Cause> Lag::not_yet_settled(const Operation& write, const Operation& observer) const {
  const std::optional<Cause> cause = unrest(observer.start(), latest_effect(observer));
  if (cause && !cause->is_doubtful()) return unrest(std::min(write.start(), observer.start()), latest_effect(observer));
  return bounded_ && observer.start() <= settled_after(write.end()) ? Cause{Cause::kAssumedLag} : cause;
}

// An operation of the built-in store may ask for smaller quorums than the run has.
std::optional<Cause> Lag::behind(const Operation& write, const Operation& observer) const {
  return input_.promises.store.states_guarantees && input_.promises.strict ? std::nullopt
                                                                           : not_yet_settled(write, observer);
}

std::optional<Cause> Lag::left_behind(const Operation& write, Nanos until) const {
  if (!replicated_) return std::nullopt;
  // A fault of the target file can do anything, such as wipe a node.
  const auto is_custom = [&](const Event* fault) { return fault->f == "begin" && fault->time <= until; };
  const bool may_be_wiped = grows_ || input_.lost_disks.beyond(0, write.start()).value_or(Nanos::max()) <= until ||
                            std::ranges::any_of(input_.operations.faults(), is_custom);
  return unrest(write.start(), may_be_wiped ? until : std::min(until, settled_after(write.end())));
}

std::optional<Cause> Lag::unseen(const Operation& earlier, const Operation& later) const {
  if (earlier.completion == nullptr || later.invoked < earlier.completion->index) return Cause{Cause::kOverlap};
  const std::optional<Cause> lag = plainer(left_behind(earlier, later.end()), not_yet_settled(earlier, later));
  return may_land_late(earlier) ? plainer(lag, Cause{Cause::kUnanswered}) : lag;
}

}  // namespace checkers
