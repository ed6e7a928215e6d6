// The removals of one set that name no tags, grouped by member, for the rules of common/removals.h.
#pragma once

#include <optional>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "checkers/collections/cart_history.h"
#include "checkers/common/removals.h"

namespace checkers {

// The arguments of the constructor must outlive it.
class MemberRemovals {
 public:
  MemberRemovals(const Lag& lag, const KeyOperations& key, const CartHistory& cart);

  // The last removal that has surely taken out all additions of `member` that `read` could show.
  std::optional<SureRemoval> last_before(std::string_view member, const Operation& read) const;
  // Whether `removal` has surely taken out all additions of its member that began before the event `until`.
  std::optional<SureRemoval> sure(const Operation& removal, int64_t until) const;

 private:
  struct Member {
    std::vector<const Operation*> additions, removals;
  };
  static RemovalTarget target_of(std::string_view name, const Member& member);

  std::unordered_map<std::string_view, Member> members_;  // those that a removal without tags was sent for
  std::optional<Removals> rules_;                         // empty if there are none
};

}  // namespace checkers
