// Any read of a cart or set may show only additions that were attempted, each once, with the right item and quantity.
// No declaration of a store exempts a read from that.
#pragma once

#include "checkers/collections/cart_history.h"
#include "checkers/explain.h"

namespace checkers {

void check_contents_of_reads(const CartHistory& cart, Findings& findings);

}  // namespace checkers
