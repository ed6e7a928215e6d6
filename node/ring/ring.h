// Consistent hashing: which nodes keep a key (Dynamo §4.2, §4.3).
//
// A key hashes to one of 16,384 slots (CRC16, with hash tags as in Redis Cluster). Points cut the ring of slots into
// ranges. Each point belongs to a member, and is one of its virtual nodes. A slot's preference list names every member
// once, in the order in which their points follow the slot clockwise. The first N are the key's homes, the others its
// fallbacks.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "node/ring/directory.h"

namespace node {

using Slot = uint16_t;
inline constexpr Slot kSlots = 16384;

// If the key has a non-empty hash tag (the text between the first '{' and the next '}'), only the tag is hashed.
Slot slot_of(std::string_view key);

// A point owns the slots after the previous point, up to and including its own slot.
struct Point {
  Slot slot = 0;
  NodeIndex member = 0;  // position in the list of members
  friend bool operator==(const Point&, const Point&) = default;
};
using Points = std::vector<Point>;  // sorted by slot; no slot occurs twice

// Puts `member` first. If the list did not have it, the last entry is dropped.
void move_to_front(std::vector<NodeIndex>& list, NodeIndex member);

class Ring {
 public:
  // `members` lists all members on the ring. Members without a point come last in every preference list.
  Ring(const Points& points, const std::vector<NodeIndex>& members);
  static constexpr NodeIndex kNobody = Directory::kNobody;

  // All members, homes first.
  const std::vector<NodeIndex>& preference_list(Slot slot) const { return lists_[list_of_slot_[slot]]; }
  // Returns the end (exclusive) of a range of slots that starts at `slot`. All slots in the range have the same
  // preference list.
  unsigned end(Slot slot) const;

 private:
  std::vector<std::vector<NodeIndex>> lists_;  // one preference list for each point
  std::vector<unsigned> ends_;                 // for each point, the first slot after the point
  std::vector<uint16_t> list_of_slot_;         // for each slot, an index into the preference lists
};

}  // namespace node
