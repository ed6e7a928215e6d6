// A segregated cart stores each item as a small cart of its own, under the key {CART}:ITEM. The braces are a hash tag,
// which keeps all items of a cart in one slot, on the same nodes. The history shows only the whole cart.
#pragma once

#include <string>
#include <string_view>

#include "checkers/history.h"

namespace harness {

std::string item_key(std::string_view cart, std::string_view item);

// Joins the records of items into one record per cart. Hints are joined per cart and home. Other records stay as they
// are.
void gather_carts(checkers::Dump& dump);

}  // namespace harness
