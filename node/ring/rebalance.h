// Moves ranges from busy members to less busy ones.
#pragma once

#include <cstdint>
#include <vector>

#include "node/ring/routing_table.h"

namespace node {

// Returns the table's points after at most `most` greedy moves. `busy` is each member's load, in any unit, in the order
// of table.members. The load of a single range is unknown, so a slot is estimated to cost the mean of its homes' load
// per slot. If all loads are 0, the numbers of slots are evened out.
//
// Returns table.points unchanged if no move helps. Must not be used during a membership change.
Points rebalanced(const RoutingTable& table, const std::vector<uint64_t>& busy, size_t most);

}  // namespace node
