// How proofs and summaries name the items of carts and sets.
#pragma once

#include <string>
#include <string_view>

#include "checkers/explain.h"
#include "checkers/semantics/entries.h"

namespace checkers {

// "2 x milk" for a cart, and the member alone for a set.
std::string goods(Collection collection, std::string_view item, int64_t quantity);
bool has_item(const Operation& read, std::string_view item);
// Like with_outcome(), but gives only what `read` returned about `item`.
Text describe_read_of(std::string_view item, const Operation& read);

}  // namespace checkers
