// The history of one cart or set: its additions by tag, and the removals that may have deleted each addition. The
// checkers cart, set and quorum-reads all use this history.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <unordered_map>
#include <unordered_set>
#include <utility>
#include <vector>

#include "checkers/numbering.h"
#include "checkers/operations.h"
#include "checkers/semantics/entries.h"

namespace checkers {

struct Addition {
  const Operation* operation = nullptr;
  std::string_view tag;
  std::string_view item;
  int64_t quantity = 0;                   // the quantity added; always 1 in a set
  const Operation* removed_by = nullptr;  // the first acknowledged removal that listed this addition's tag
  int64_t hidden_from = kNever;           // the start of the first removal that may have deleted this addition

  bool may_be_hidden() const { return hidden_from != kNever; }
};

// The tags and items of one answered read.
class ShownCart {
 public:
  ShownCart(const Operation& read, Collection collection);

  const Operation& read() const { return *read_; }
  bool has_tag(std::string_view tag) const { return tags_.contains(tag); }
  bool has_item(std::string_view item) const { return items_.contains(item); }
  // In a set, and in a cart without tags, the item stands for all its additions.
  bool shows(const Addition& addition) const { return has_tag(addition.tag) || (by_item_ && has_item(addition.item)); }

 private:
  const Operation* read_;
  std::unordered_set<std::string_view> tags_, items_;
  bool by_item_ = false;
};

class CartHistory {
 public:
  CartHistory(const KeyOperations& key, Collection collection);

  Collection collection() const { return collection_; }

  const std::vector<Addition>& additions() const { return additions_; }  // in order of invocation
  const std::vector<const Operation*>& reads() const { return reads_; }  // the reads that were answered
  // The acknowledged removals that had no causal context, and whose replies name all the additions that were removed.
  const std::vector<const Operation*>& looking_removals() const { return looking_removals_; }
  // The acknowledged removals that had no causal context, and whose replies do not name the additions that were
  // removed.
  const std::vector<const Operation*>& silent_removals() const { return silent_removals_; }
  // True if another removal of the same item was concurrent with `removal`. If so, `removal` need not have found every
  // addition of the item: the other removal may already have deleted an addition on some replicas.
  bool beside_another(const Operation& removal) const;
  int64_t acknowledged_removals() const { return acknowledged_removals_; }
  int64_t removals_of(std::string_view item) const;  // The number of removals of `item` that may have taken effect.

  const Addition* find(std::string_view tag) const;
  // True if an addition of this item and quantity may have taken effect, but its tag (unique id) is unknown.
  bool has_untagged(std::string_view item, int64_t quantity) const;
  // The invocation of the item's first addition that may have taken effect, or kNever.
  int64_t first_attempt(std::string_view item) const;

 private:
  void note_addition(const Operation& operation);
  void note_removal(const Operation& operation);
  Addition* hide(std::string_view tag, const Operation& removal);
  void hide_by_blind_removals();
  void hide_with_those_that_superseded();

  const Collection collection_;
  std::vector<Addition> additions_;
  TextTable tags_;
  std::vector<size_t> by_tag_;  // for each number in tags_, a position in additions_
  std::vector<const Operation*> reads_;
  std::vector<const Operation*> looking_removals_;
  std::vector<const Operation*> silent_removals_;
  // The removals of each item, except those that failed.
  std::unordered_map<std::string_view, std::vector<const Operation*>> removals_;
  std::unordered_map<std::string_view, int64_t> first_attempts_;
  // Per item, the removals for which the history does not say which additions they deleted. Each is a pair of event
  // indices (returned, invoked).
  std::unordered_map<std::string_view, std::vector<std::pair<int64_t, int64_t>>> blind_removals_;
  std::map<std::pair<std::string_view, int64_t>, int64_t> untagged_;
  int64_t acknowledged_removals_ = 0;
};

}  // namespace checkers
