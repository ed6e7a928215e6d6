#include "checkers/collections/cart_history.h"

#include <algorithm>

#include "checkers/common/prefetch.h"

namespace checkers {

ShownCart::ShownCart(const Operation& read, Collection collection) : read_(&read) {
  for (const Value& entry : read.result().list()) {
    items_.insert(item_of(entry).string());
    for_each_tag(entry, [this](std::string_view tag, int64_t /*quantity*/) { tags_.insert(tag); });
  }
  by_item_ = collection == Collection::kSet || tags_.empty();
}

CartHistory::CartHistory(const KeyOperations& key, Collection collection) : collection_(collection) {
  std::vector<const Operation*> removals;
  for (size_t i = 0; i < key.operations.size(); ++i) {
    prefetch_ahead(key, i);
    const Operation* operation = key.operations[i];
    if (operation->is(Op::kAdd)) note_addition(*operation);
    if (operation->is(Op::kRead) && operation->ok()) reads_.push_back(operation);
    if (operation->is(Op::kRemove) && !operation->failed()) removals.push_back(operation);
  }
  for (const Operation* removal : removals) note_removal(*removal);
  hide_by_blind_removals();
  if (collection_ == Collection::kSet) hide_with_those_that_superseded();
}

void CartHistory::note_addition(const Operation& operation) {
  const Value& argument = operation.argument();
  const std::string_view item = item_of(argument).string();
  const Value &amount = argument["quantity"], &own_tag = argument["tag"];
  const int64_t quantity = amount.is_int() ? amount.integer() : 1;
  if (!operation.failed()) first_attempts_.try_emplace(item, operation.invoked);
  const Value& tag = own_tag.is_string() ? own_tag : operation.result()["tag"];
  if (!tag.is_string()) {
    if (!operation.failed()) ++untagged_[{item, quantity}];
    return;
  }
  // Two additions may have the same tag (id): after a failed addition, the client reuses its sequence number, and
  // therefore its tag.
  const auto fresh = static_cast<uint32_t>(by_tag_.size());
  const uint32_t number = tags_.number(tag.string(), fresh);
  if (number == fresh) {
    by_tag_.push_back(additions_.size());
  } else if (additions_[by_tag_[number]].operation->failed()) {
    by_tag_[number] = additions_.size();
  }
  additions_.push_back({&operation, tag.string(), item, quantity});
}

// Notes that `removal` may have deleted the addition with this tag, and returns that addition, or null. Naming a tag of
// another item, or one that did not exist yet, excuses no loss.
Addition* CartHistory::hide(std::string_view tag, const Operation& removal) {
  const uint32_t number = tags_.find(tag);
  if (number == kNoNumber) return nullptr;
  Addition& addition = additions_[by_tag_[number]];
  if (addition.item == item_of(removal.argument()).string() && addition.operation->invoked < removal.returned)
    addition.hidden_from = std::min(addition.hidden_from, removal.invoked);
  return &addition;
}

void CartHistory::note_removal(const Operation& operation) {
  const std::string_view item = item_of(operation.argument()).string();
  removals_[item].push_back(&operation);
  acknowledged_removals_ += operation.ok();
  for (const Value& tag : operation.result()["removed"].list()) {
    Addition* addition = hide(tag.string(), operation);
    if (addition == nullptr) continue;
    const Operation*& by = addition->removed_by;
    if (by == nullptr || operation.returned < by->returned) by = &operation;
  }
  const Value& observed = operation.field("observed");
  if (observed.is_list()) {  // a removal can delete only the tags that its causal context lists
    for (const Value& tag : observed.list()) hide(tag.string(), operation);
    return;
  }
  // The removal had no causal context, so the node read the cart and removed the additions that it found. The history
  // shows which ones only if the removal succeeded at its first attempt and the reply lists them. Otherwise, assume
  // that the removal may have deleted any addition of the item that began before the removal returned.
  const bool names = operation.result()["removed"].is_list();
  if (operation.ok() && !names) silent_removals_.push_back(&operation);
  if (operation.ok() && names && operation.attempts() <= 1) {
    looking_removals_.push_back(&operation);
    return;
  }
  blind_removals_[item].emplace_back(operation.returned, operation.invoked);
}

// Accounts for "blind" removals, for which the history does not say which additions they deleted. A blind removal may
// have deleted any addition of its item that began before the removal returned. This function lowers each addition's
// `hidden_from` to the start of the earliest blind removal that may have deleted that addition.
void CartHistory::hide_by_blind_removals() {
  for (auto& entry : blind_removals_) {
    auto& removals = entry.second;
    std::sort(removals.begin(), removals.end());
    for (size_t i = removals.size() - 1; i > 0; --i)
      removals[i - 1].second = std::min(removals[i - 1].second, removals[i].second);
  }
  for (Addition& addition : additions_) {
    const auto found = blind_removals_.find(addition.item);
    if (found == blind_removals_.end()) continue;
    const auto& removals = found->second;
    const auto first =
        std::upper_bound(removals.begin(), removals.end(), std::pair(addition.operation->invoked, kNever));
    if (first != removals.end()) addition.hidden_from = std::min(addition.hidden_from, first->second);
  }
}

// For sets: marks an addition as possibly removed if a later or concurrent addition of the same member may have been
// removed. The reason: on the coordinator node, a new addition replaces the older ones. So removing the new addition
// removes the older ones too.
//
// Additions of one member that overlap in time form a group. Each addition gets the earliest `hidden_from` of its own
// group and all later groups.
void CartHistory::hide_with_those_that_superseded() {
  struct Member {
    std::vector<std::vector<Addition*>> stretches;  // groups of additions that overlap in time
    int64_t until = -1;                             // the latest return of any addition so far
  };
  std::unordered_map<std::string_view, Member> members;
  for (Addition& addition : additions_) {  // the additions are in order of invocation
    if (addition.operation->failed()) continue;
    Member& member = members[addition.item];
    if (member.stretches.empty() || addition.operation->invoked > member.until) member.stretches.emplace_back();
    member.stretches.back().push_back(&addition);
    member.until = std::max(member.until, addition.operation->returned);
  }
  for (auto& entry : members) {
    int64_t from = kNever;
    for (auto stretch = entry.second.stretches.rbegin(); stretch != entry.second.stretches.rend(); ++stretch) {
      for (const Addition* addition : *stretch) from = std::min(from, addition->hidden_from);
      for (Addition* addition : *stretch) addition->hidden_from = from;
    }
  }
}

int64_t CartHistory::removals_of(std::string_view item) const {
  const auto found = removals_.find(item);
  return found == removals_.end() ? 0 : static_cast<int64_t>(found->second.size());
}

bool CartHistory::beside_another(const Operation& removal) const {
  const auto found = removals_.find(item_of(removal.argument()).string());
  return found != removals_.end() && std::any_of(found->second.begin(), found->second.end(), [&](const Operation* o) {
           return o != &removal && o->invoked < removal.returned && o->returned > removal.invoked;
         });
}

const Addition* CartHistory::find(std::string_view tag) const {
  const uint32_t number = tags_.find(tag);
  return number == kNoNumber ? nullptr : &additions_[by_tag_[number]];
}

int64_t CartHistory::first_attempt(std::string_view item) const {
  const auto found = first_attempts_.find(item);
  return found == first_attempts_.end() ? kNever : found->second;
}

bool CartHistory::has_untagged(std::string_view item, int64_t quantity) const {
  return untagged_.count({item, quantity}) > 0;
}

}  // namespace checkers
