#include "checkers/collections/member_removals.h"

#include <algorithm>

namespace checkers {

MemberRemovals::MemberRemovals(const Lag& lag, const KeyOperations& key, const CartHistory& cart) {
  if (cart.silent_removals().empty()) return;
  rules_.emplace(lag, key);
  for (const Operation* removal : cart.silent_removals()) members_[item_of(removal->argument()).string()];
  for (const Operation* each : key.operations) {
    if (each->failed() || !each->is(Op::kAdd, Op::kRemove)) continue;
    const auto member = members_.find(item_of(each->argument()).string());
    // A removal that names its tags takes out no others.
    if (member == members_.end() || each->result()["removed"].is_list()) continue;
    (each->is(Op::kAdd) ? member->second.additions : member->second.removals).push_back(each);
  }
}

RemovalTarget MemberRemovals::target_of(std::string_view name, const Member& member) {
  return {member.additions, member.removals, member.additions, [name](const Operation& read) {
            return std::ranges::any_of(read.result().list(),
                                       [name](const Value& entry) { return item_of(entry).string() == name; });
          }};
}

std::optional<SureRemoval> MemberRemovals::last_before(std::string_view name, const Operation& read) const {
  const auto member = members_.find(name);
  return member == members_.end() ? std::nullopt : rules_->last_before(target_of(name, member->second), read);
}

std::optional<SureRemoval> MemberRemovals::sure(const Operation& removal, int64_t until) const {
  const std::string_view name = item_of(removal.argument()).string();
  const auto member = members_.find(name);
  return member == members_.end() ? std::nullopt
                                  : rules_->sure(target_of(name, member->second), removal, until, kNever);
}

}  // namespace checkers
