// Shapes of partitions, as lists of directed cuts. Each shape is a pure function of the order of the nodes, so shuffle
// the nodes first to get a random partition.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "nemesis/fault_target.h"

namespace nemesis {

struct Partition {
  std::vector<Cut> cuts;  // sorted, without duplicates
  // Groups of nodes that can still talk among themselves. Empty if the shape has no such groups.
  std::vector<std::vector<std::string>> sides;
};

// Cuts the first `first_side` nodes off from the rest.
Partition split_at(const std::vector<std::string>& nodes, size_t first_side);

// Cuts the first node off from all others. Needs at least 2 nodes.
Partition isolate_one(const std::vector<std::string>& nodes);

// Cuts the first half off from the rest. With an odd number the first half is the smaller. Needs at least 2 nodes.
Partition halves(const std::vector<std::string>& nodes);

// Puts the nodes on a ring. Each reaches just enough neighbours to see a majority (itself included), and no two nodes
// see the same majority. Needs at least 4 nodes, because with 3 all would see each other.
Partition majorities_ring(const std::vector<std::string>& nodes);

// Two halves that cannot talk to each other, while the first node talks to both. Needs at least 3 nodes.
Partition bridge(const std::vector<std::string>& nodes);

// Drops everything that the first `senders` nodes send to the others, but nothing in the other direction.
// Needs 0 < senders < nodes.size().
Partition one_way(const std::vector<std::string>& nodes, size_t senders);

// The minimum number of nodes for the shape with this name (see partition_shapes() in nemesis.h).
size_t least_nodes(std::string_view shape);

// Splits a list such as "halves,bridge" at its commas. Empty names are kept.
std::vector<std::string> shapes_in(const std::string& list);

}  // namespace nemesis
