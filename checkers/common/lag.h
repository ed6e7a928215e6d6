// Says whether a replica can have been behind a write, and why. It uses only the store's declared time to settle and
// the recorded faults, never what reads returned (docs/reference/checkers.md, Exemptions).
#pragma once

#include <optional>
#include <vector>

#include "checkers/common/disturbances.h"
#include "checkers/common/exemptions.h"
#include "checkers/input.h"

namespace checkers {

// The time after which every node must reflect a write: what the store declares, plus the delay for which a busy
// machine may be to blame. Nanos::max() if there is no limit.
Nanos settle_time(const TestInfo& test);

// True if an attempt of this write got no answer, so that it may take effect at any later time.
inline bool may_land_late(const Operation& write) { return !write.failed() && (!write.ok() || write.attempts() > 1); }

class Lag {
 public:
  explicit Lag(const CheckerInput& input);

  const CheckerInput& input() const { return input_; }
  bool is_replicated() const { return replicated_; }
  // True if some nodes are not replicas of a key. They pass its requests on, and may stand in for its replicas.
  bool has_nodes_without_copy() const;

  // Why the read `observer` may lack the acknowledged `write`; nullopt if it must reflect it.
  std::optional<Cause> behind(const Operation& write, const Operation& observer) const;
  // Why the write `later` may have been based on a copy that lacked `earlier`; nullopt if a quiet time separates them.
  // Fresh reads do not rule that out, because a write need not read first.
  std::optional<Cause> unseen(const Operation& earlier, const Operation& later) const;
  // Why some replica may lack `write` at `until`, however much later that is. A store need only repair what is read.
  std::optional<Cause> left_behind(const Operation& write, Nanos until) const;
  // True if so many nodes lost `write` that even a quorum may have lacked it for `observer`, while others kept it.
  bool forgotten(const Operation& write, const Operation& observer) const {
    return replicated_ && input_.lost_disks.excuse(write, observer.end());
  }
  // A fault, or a stall of the machine, that was in force or had not settled at some time between the two.
  std::optional<Cause> unrest(Nanos from, Nanos until) const;
  Nanos settled_after(Nanos time) const { return patience_ == Nanos::max() ? patience_ : time + patience_; }

 private:
  struct Unsettled : Disturbance {
    Nanos settled = Nanos::max();  // when all nodes had answered again, and then had their time to settle
  };
  void find_when_settled(std::vector<Unsettled>& all) const;
  const Unsettled* longest_begun_by(Nanos time) const;
  std::optional<Cause> not_yet_settled(const Operation& write, const Operation& observer) const;

  const CheckerInput& input_;
  const bool grows_;  // nodes join
  const bool replicated_;
  const bool bounded_;  // the store has declared a time to settle that holds under load
  const Nanos patience_;
  // In the order of their beginnings. Each lasts longer than all before it, because the others add nothing.
  std::vector<Unsettled> disturbances_;
};

}  // namespace checkers
