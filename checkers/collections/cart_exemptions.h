// When the store's declaration allows a final read of a cart or set to lack an addition, or to show a removed one.
#pragma once

#include <optional>

#include "checkers/collections/member_removals.h"
#include "checkers/collections/merges.h"

namespace checkers {

// The rules for one key. The arguments of the constructor must outlive it.
class CartExemptions {
 public:
  CartExemptions(const CheckerInput& input, const Lag& lag, const KeyOperations& key)
      : input_(input), lag_(lag), merges_(lag, key) {}

  // True if more disks were lost than the store survives, so that `read` says nothing about the write.
  bool may_be_wiped(const Operation& write, const Operation& read) const {
    return input_.lost_disks.excuse(write, read.end());
  }
  bool may_be_wiped(const SureRemoval& sure, const Operation& read) const {
    return may_be_wiped(*sure.removal, read) || lag_.forgotten(*sure.first_write, read);
  }

  // True if the declared merge could drop the addition, whether or not it did.
  bool has_rival(const Operation& add, const Operation& read) { return merges_.why_lost(add, read).has_value(); }
  std::optional<Cause> why_lost(const Operation& add, const Operation& read) {
    const std::optional<Cause> cause = merges_.why_lost(add, read);
    return cause ? cause : why_left_behind(add, read);
  }
  std::optional<Cause> why_returned(const Operation& add, const Operation& removal, const Operation& read) {
    const std::optional<Cause> cause = merges_.why_returned(add, removal, read);
    return cause ? cause : why_left_behind(removal, read);
  }

  const Merges& merges() const { return merges_; }

 private:
  // Where nothing repairs replicas, one that missed a write may stay behind until the end.
  std::optional<Cause> why_left_behind(const Operation& write, const Operation& read) const {
    return input_.promises.finals_complete ? std::nullopt : lag_.behind(write, read);
  }

  const CheckerInput& input_;
  const Lag& lag_;
  Merges merges_;
};

}  // namespace checkers
