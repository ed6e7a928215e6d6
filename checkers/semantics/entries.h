// Lets checkers treat carts and sets alike: a set is a cart without quantities, whose items are called members. An
// "entry" is one item in a read's result, in an operation's argument, or in a replica's dump (docs/reference/files.md).
#pragma once

#include <string_view>

#include "checkers/history.h"

namespace checkers {

enum class Collection { kCart, kSet };

// The item or member that an entry names, or null.
inline const Value& item_of(const Value& entry) {
  const Value& item = entry["item"];
  return item.is_null() ? entry["member"] : item;
}

inline bool names_item(const Value& entry) { return item_of(entry).is_string(); }

// Calls visit(tag, quantity) for each addition listed in `entry`, one item of a cart or set.
template <typename Visit>
void for_each_tag(const Value& entry, Visit visit) {
  const Value& tags = entry["tags"];
  for (const auto& [tag, quantity] : tags.map()) visit(tag, quantity.integer());
  for (const Value& tag : tags.list()) visit(tag.string(), int64_t{1});
}

}  // namespace checkers
