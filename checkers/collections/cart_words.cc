#include "checkers/collections/cart_words.h"

#include <fmt/format.h>

#include <algorithm>

namespace checkers {

// An addition with a negative quantity lowers the quantity in the cart.
std::string goods(Collection collection, std::string_view item, int64_t quantity) {
  if (collection == Collection::kSet) return std::string(item);
  return quantity < 0 ? fmt::format("{} (quantity {})", item, quantity) : fmt::format("{} x {}", quantity, item);
}

bool has_item(const Operation& read, std::string_view item) {
  return std::ranges::any_of(read.result().list(), [&](const Value& each) { return item_of(each).string() == item; });
}

Text describe_read_of(std::string_view item, const Operation& read) {
  const List& entries = read.result().list();
  if (entries.empty()) return with_outcome(read);
  return Text("{}{}, which returned {}, {} \"{}\"", mention(read), through(read), count(std::ssize(entries), "item"),
              has_item(read, item) ? "including" : "but not", item);
}

}  // namespace checkers
