#include "checkers/common/lag.h"

#include <algorithm>
#include <cmath>
#include <map>

#include "checkers/common/effects.h"

namespace checkers {
namespace {

// If the harness's timers were later than this, nodes may have taken each other for dead without any fault.
constexpr Nanos kBusyMachine = std::chrono::milliseconds(250);
constexpr Nanos kClockTick = std::chrono::milliseconds(1);

// An imported history names no nodes, and a node for Maelstrom may keep its data in a replicated service.
bool is_one_node(const CheckerInput& input) {
  const auto joins = [](const Event* record) { return effect_of(*record) == Effect::kJoins; };
  return input.history.test.nodes.size() == 1 && !input.history.test.has("standard-streams") &&
         std::ranges::none_of(input.operations.faults(), joins);
}

// An operation of unknown outcome, or an unanswered attempt of one that was retried, can be carried out at any time.
Nanos latest_effect(const Operation& operation) {
  return operation.f() == "read" || (operation.ok() && operation.attempts() == 1) ? operation.end() : Nanos::max();
}

}  // namespace

Lag::Lag(const CheckerInput& input)
    : input_(input),
      replicated_(!is_one_node(input)),
      // The built-in store builds a write on one replica's copy, also where its reads ask a quorum.
      lags_(replicated_ && (!input.promises.declared || !input.promises.strict)),
      bounded_(input.promises.declared && input.promises.black_box &&
               input.history.test.convergence_limit < Nanos::max()),
      patience_(bounded_ ? input.history.test.convergence_limit + kUnderLoad : Nanos(0)) {
  for (const Disturbance& each : disturbances_in(input.operations.faults())) all_disturbances_.push_back({each});
  if (bounded_) find_when_settled(all_disturbances_);
  replaces_nodes_ = std::ranges::any_of(all_disturbances_, [](const Unsettled& each) {
    const Effect effect = effect_of(*each.fault);
    return effect == Effect::kJoins || effect == Effect::kDiskLost || each.fault->f == "begin";
  });
  Nanos settled{0};
  for (const Unsettled& each : all_disturbances_) {
    if (disturbances_.empty() || disturbances_.back().undone < each.undone) disturbances_.push_back(each);
    disturbances_.back().settled = settled = std::max(settled, each.settled);
  }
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

const Event* Lag::fault_during(Nanos from, Nanos until) const {
  const Unsettled* longest = longest_begun_by(until);
  return longest != nullptr && longest->undone >= from ? longest->fault : nullptr;
}

const Event* Lag::unsettled_fault(Nanos from, Nanos until) const {
  const Unsettled* longest = longest_begun_by(until);
  return longest != nullptr && longest->settled >= from ? longest->fault : nullptr;
}

bool Lag::share_a_replica(const Operation& first, const Operation& second) const {
  const auto may_wipe = [&](const Unsettled& each) {
    return each.fault->f == "begin" && each.fault->time <= second.end() && each.undone >= first.start() &&
           each.node.string() == first.node();
  };
  return input_.promises.opaque() && !input_.promises.guarantees.copies && first.node() == second.node() &&
         input_.lost_disks.beyond(0, first.start()).value_or(Nanos::max()) > second.end() &&
         std::ranges::none_of(all_disturbances_, may_wipe);
}

bool Lag::may_be_catching_up(const Operation& first, const Operation& second) const {
  return bounded_ && std::ranges::any_of(all_disturbances_, [&](const Unsettled& each) {
           return each.fault->time <= second.end() && each.settled >= first.start() &&
                  each.node.string() == first.node() && effect_of(*each.fault) != Effect::kClockOff;
         });
}

bool Lag::keeps_every_key_everywhere() const {
  const int nodes = static_cast<int>(input_.history.test.nodes.size());
  return bounded_ && !replaces_nodes_ && input_.promises.guarantees.copies.value_or(nodes) >= nodes;
}

// After a stall, as after a fault, the store has its time to settle.
bool Lag::was_busy(Nanos from, Nanos until) const {
  return input_.history.lateness > kBusyMachine &&
         input_.history.lateness_during(from - patience_, until) > kBusyMachine;
}

bool Lag::had_reached_every_node(const Operation& write, const Operation& observer) const {
  if (!keeps_every_key_everywhere()) return false;
  const Nanos settled = write.end() + patience_;
  return settled < observer.start() && !was_busy(write.start(), settled) &&
         unsettled_fault(write.start(), settled) == nullptr &&
         input_.lost_disks.beyond(0, write.start()).value_or(Nanos::max()) >= latest_effect(observer);
}

std::optional<Cause> Lag::forgotten(const Operation& write, const Operation& observer) const {
  if (!replicated_ || !input_.lost_disks.excuse(write, observer.end())) return std::nullopt;
  const Event* fault = fault_during(write.start(), observer.end());
  return Cause{fault != nullptr ? Cause::kFault : Cause::kAssumedLag, fault};
}

Nanos Lag::next_fault_after(Nanos time) const {
  const Unsettled* before = longest_begun_by(time);
  const size_t next = before == nullptr ? 0 : static_cast<size_t>(before - disturbances_.data()) + 1;
  return next < disturbances_.size() ? disturbances_[next].fault->time : Nanos::max();
}

std::optional<Cause> Lag::behind(const Operation& write, const Operation& observer) const {
  return lags_ ? why_a_replica_lacks(write, observer) : std::nullopt;
}

std::optional<Cause> Lag::base_behind(const Operation& write, const Operation& later) const {
  return lags_ || (replicated_ && leaves_a_replica_behind()) ? why_a_replica_lacks(write, later) : std::nullopt;
}

// During a fault a replica may lack a write of any age: it may be a stand-in, or have come back empty.
std::optional<Cause> Lag::why_a_replica_lacks(const Operation& write, const Operation& observer) const {
  const Nanos until = latest_effect(observer);
  const bool unsettled = unsettled_fault(observer.start(), until) != nullptr;
  if (const Event* fault = fault_during(write.start(), until); fault != nullptr && unsettled)
    return Cause{Cause::kFault, fault};
  const bool recent = input_.promises.guarantees.copies != 1 && observer.start() - write.end() <= patience_;
  if (!bounded_ || unsettled || recent) return Cause{Cause::kAssumedLag};
  if (was_busy(observer.start(), until)) return Cause{Cause::kBusyMachine};
  return std::nullopt;
}

// A dirty read does not show that a transaction has committed.
const Operation* Lag::proof_of_effect(const std::string& key, const Operation& write) const {
  if (write.ok()) return &write;
  if (write.attempts() > 1 || input_.history.test.isolation.ends_with("read-uncommitted")) return nullptr;
  return shown().first(key, write, [&](const Operation* read) { return read->returned > write.invoked; });
}

// With several nodes, a read may have asked other replicas than the later write, and a write may reach a replica late.
// Neither matters if nodes answer from their own copies, and each write carries one timestamp to all of them.
bool Lag::was_in_place(const std::string& key, const Operation& earlier, const Operation& later) const {
  const Promises& promises = input_.promises;
  if (replicated_ && !(lags_ && promises.declared && promises.black_box && promises.by_clock)) return false;
  const Operation* effect = proof_of_effect(key, earlier);
  if (effect == nullptr || effect->returned > later.invoked) return false;
  return !replicated_ ||
         (later.start() - effect->end() > kClockTick && proof_of_seeing(key, earlier, later) != nullptr);
}

// When a fault begins or ends, a node may lose what it had only in memory, and requests may begin to take another way.
// Until the store has settled, a node may also pass requests on while it catches up. When it stops doing so, it need
// only have what was written before the fault. A wrong clock leaves it nothing to catch up on.
const Operation* Lag::proof_of_seeing(const std::string& key, const Operation& earlier, const Operation& later) const {
  const Operation* effect = proof_of_effect(key, earlier);
  const Operation* proof = later.attempts() == 1 ? shown().last_before(later, key, earlier) : nullptr;
  if (effect == nullptr || proof == nullptr || !share_a_replica(*proof, later)) return nullptr;
  bool unsettled = false;
  Nanos last_began{0};
  for (const Unsettled& each : all_disturbances_) {
    if (each.fault->time > later.end()) break;
    const bool in_force = each.undone >= proof->start();
    if (in_force && (each.fault->time >= proof->start() || each.undone <= later.end())) return nullptr;
    if (effect_of(*each.fault) == Effect::kClockOff) continue;
    if (in_force && each.node.string() == later.node()) return nullptr;
    unsettled = unsettled || each.settled >= proof->start();
    last_began = each.fault->time;
  }
  return unsettled && (proof == &earlier || effect->end() >= last_began) ? nullptr : proof;
}

std::optional<Cause> Lag::unseen(const std::string& key, const Operation& earlier, const Operation& later) const {
  if (proof_of_seeing(key, earlier, later) != nullptr) return std::nullopt;
  const std::optional<Cause> cause = behind(earlier, later);
  return !cause || had_reached_every_node(earlier, later) ? forgotten(earlier, later) : cause;
}

const Operation* Lag::proof_of_winning(const std::string& key, const Operation& winner, const Operation& loser) const {
  if (is_unbounded()) return nullptr;
  return shown().first(key, winner, [&](const Operation* read) {
    const auto knows = [&](const Operation& write) {
      return write.returned < read->invoked && write.attempts() == 1 && !behind(write, *read) &&
             !input_.lost_disks.excuse(write, read->end());
    };
    return read->f() == "read" && !read->final() && knows(winner) && knows(loser);
  });
}

std::optional<Cause> Lag::why_clocks_may_prefer(const std::string& key, const Operation& earlier,
                                                const Operation& later) const {
  if (!input_.promises.by_clock) return std::nullopt;
  const bool logical = input_.promises.guarantees.logical_clocks;
  // A hybrid clock follows a wrong wall clock, but still exceeds every timestamp that its node has seen.
  if (logical && (!replicated_ || proof_of_seeing(key, earlier, later) != nullptr)) return std::nullopt;
  std::optional<Cause> cause;
  if (const Event* fault = wrong_clock(input_, earlier, later)) cause = Cause{Cause::kWrongClock, fault};
  if (!cause && logical) cause = unseen(key, earlier, later);
  if (!cause || proof_of_winning(key, later, earlier) != nullptr) return std::nullopt;
  cause->rival = &earlier;
  return cause;
}

// The errors of all faults so far are added up, because a hybrid clock passes an error on, and keeps it until real time
// has caught up. The clock of a single node cannot swap two writes unless it changes between them.
const Event* wrong_clock(const CheckerInput& input, const Operation& earlier, const Operation& later) {
  using Time = std::chrono::duration<double, std::milli>;
  Time error{0};
  const Event* last = nullptr;
  std::map<std::string, const Event*> wrong;  // by node
  Nanos changed{0};                           // when a clock was last set
  bool drifted = false;                       // a simulated clock keeps what it has gained by drifting
  for (const Event* fault : input.operations.faults()) {
    if (fault->index > later.returned) break;
    const Effect effect = effect_of(*fault);
    if (effect != Effect::kClockOff && effect != Effect::kClockTrue) continue;
    changed = fault->time;
    if (fault->fields["done"].boolean() == (effect == Effect::kClockOff)) continue;
    for (const Value& node : fault->value["nodes"].list()) {
      wrong.erase(node.string());
      if (effect == Effect::kClockOff) wrong.emplace(node.string(), fault);
    }
    if (effect == Effect::kClockTrue) continue;
    const auto size = [fault](const char* field) {
      return std::abs(static_cast<double>(fault->value[field].integer()));
    };
    error += Time(size("milliseconds")) + Time(later.end() - fault->time) * size("millionths") / 1e6;
    drifted = drifted || size("millionths") > 0;
    last = fault;
  }
  // Older histories do not say how wrong a clock was.
  if (!input.history.test.guarantees || last == nullptr) return last;
  if (wrong.empty() && !drifted && changed + error < earlier.start()) return nullptr;
  const bool steady = std::ranges::none_of(wrong, [](const auto& each) { return each.second->f == "strobe-clock"; });
  if (steady && changed < earlier.start() && earlier.attempts() == 1 && is_one_node(input)) return nullptr;
  // An unanswered write may have got its timestamp after its client gave up.
  const bool close = !earlier.ok() || later.start() - earlier.end() <= error + kClockTick;
  return error > Time(0) && close ? last : nullptr;
}

bool in_one_clock_tick(const Operation& earlier, const Operation& later) {
  return later.node() != earlier.node() && later.start() - earlier.end() <= kClockTick;
}

bool CheckerInput::clocks_may_swap(const Operation& earlier, const Operation& later) const {
  return wrong_clock(*this, earlier, later) != nullptr;
}

}  // namespace checkers
