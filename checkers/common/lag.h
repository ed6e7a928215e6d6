// Says whether a replica can have been behind a write, and why. This is the witness that every stale read needs, and
// that a write needs if its author is to have missed another (docs/checkers.md, Exemptions).
#pragma once

#include <optional>
#include <vector>

#include "checkers/common/disturbances.h"
#include "checkers/common/exemptions.h"
#include "checkers/common/shown_values.h"
#include "checkers/input.h"

namespace checkers {

class Lag {
 public:
  // Under load a replica may need this much longer than the store's time to settle, which is measured at rest.
  static constexpr Nanos kUnderLoad = std::chrono::seconds(1);

  explicit Lag(const CheckerInput& input);

  // False if the store has one node, so that nothing can be behind.
  bool is_replicated() const { return replicated_; }
  // False also if each key has one replica, unless another node may stand in for it, or take the key over.
  bool has_other_copies() const {
    return replicated_ && (input_.promises.guarantees.copies != 1 || lags_ || replaces_nodes_);
  }
  // True if a replica may be behind at any time, because the store declares no bound.
  bool is_unbounded() const { return lags_ && !bounded_; }
  // Why the replica that served `observer` may have lacked the acknowledged `write`; nullopt if it must have had it.
  std::optional<Cause> behind(const Operation& write, const Operation& observer) const;
  // True if writes wait for fewer nodes than the store's declared replicas, so that even fresh reads leave one behind.
  bool leaves_a_replica_behind() const { return input_.promises.guarantees.copies > input_.history.test.write_quorum; }
  // Like behind(), for a write that changes one replica's copy without asking a quorum first, as Dynamo's do.
  std::optional<Cause> base_behind(const Operation& write, const Operation& later) const;
  // True if both went through one node, which holds every key, and no node lost its data between them.
  bool share_a_replica(const Operation& first, const Operation& second) const;
  // True if the node of both may have passed one of them on, because it had not settled after a fault of its own.
  bool may_be_catching_up(const Operation& first, const Operation& second) const;
  // True if the store has declared that every node holds every key, and no fault wipes or replaces a node.
  bool keeps_every_key_everywhere() const;
  // True if, in such a store, `write` had its time to settle before any fault, and no node has forgotten it since.
  bool had_reached_every_node(const Operation& write, const Operation& observer) const;
  // The fault by which so many nodes lost `write` that even a quorum may have lacked it for `observer`, while others
  // kept it.
  std::optional<Cause> forgotten(const Operation& write, const Operation& observer) const;
  // The operation by whose end `write` had taken effect on some replica of the register `key`: itself if it was
  // acknowledged, and else the first read that showed it; or null.
  const Operation* proof_of_effect(const std::string& key, const Operation& write) const;
  // True if `later` found the value of `earlier` in place, even if that was unanswered, or nodes have lost their data.
  bool was_in_place(const std::string& key, const Operation& earlier, const Operation& later) const;
  // The operation that proves that the node of `later` had what `earlier` wrote to the register `key`; or null.
  const Operation* proof_of_seeing(const std::string& key, const Operation& earlier, const Operation& later) const;
  // Why the write `later` may have been made without knowledge of `earlier`, so that a logical clock can order them
  // either way; nullopt if it must have seen it.
  std::optional<Cause> unseen(const std::string& key, const Operation& earlier, const Operation& later) const;
  // A read that showed `winner` when it cannot have been behind either write, so that their order is known; or null.
  const Operation* proof_of_winning(const std::string& key, const Operation& winner, const Operation& loser) const;
  // Why the clocks that the store has declared may have let the write `earlier` of a register win against `later`.
  std::optional<Cause> why_clocks_may_prefer(const std::string& key, const Operation& earlier,
                                             const Operation& later) const;
  Nanos next_fault_after(Nanos time) const;  // or Nanos::max()
  // A fault that was in force at some time between `from` and `until`, and can keep replicas apart; or null.
  const Event* fault_during(Nanos from, Nanos until) const;
  // The same, but a fault also counts until the store has had its time to settle after it.
  const Event* unsettled_fault(Nanos from, Nanos until) const;

 private:
  struct Unsettled : Disturbance {
    Nanos settled = Nanos::max();  // when all nodes had answered again, and then had their time to settle
  };
  void find_when_settled(std::vector<Unsettled>& all) const;
  std::optional<Cause> why_a_replica_lacks(const Operation& write, const Operation& observer) const;
  const ShownValues& shown() const { return shown_ ? *shown_ : shown_.emplace(input_.operations); }
  bool was_busy(Nanos from, Nanos until) const;
  const Unsettled* longest_begun_by(Nanos time) const;

  const CheckerInput& input_;
  const bool replicated_;
  const bool lags_;     // an operation may be served by a replica that is behind
  const bool bounded_;  // the store has declared how long that can last
  const Nanos patience_;
  std::vector<Unsettled> all_disturbances_;
  bool replaces_nodes_ = false;  // some fault can leave a node without its data; a custom one can do anything
  // In the order of their beginnings. Each lasts longer than all before it, because the others add nothing.
  std::vector<Unsettled> disturbances_;
  mutable std::optional<ShownValues> shown_;  // made on first use
};

// The fault by which clocks were so wrong that `earlier` may have got a later timestamp than `later`, or null.
const Event* wrong_clock(const CheckerInput& input, const Operation& earlier, const Operation& later);

// Timestamps are often in milliseconds, so two nodes may give the same one to writes that are this close.
bool in_one_clock_tick(const Operation& earlier, const Operation& later);

}  // namespace checkers
