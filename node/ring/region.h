// A part of a slot, which two nodes compare or transfer.
#pragma once

#include <cstdint>

#include "node/base/bytes.h"
#include "node/ring/ring.h"

namespace node {

// The keys of a slot whose hashes begin with a given prefix. Depth 0 is the whole slot.
struct Region {
  static constexpr unsigned kDeepest = 16;  // at this depth the prefix is the whole hash

  Slot slot = 0;
  uint8_t depth = 0;    // length of the prefix, in nibbles
  uint64_t prefix = 0;  // the prefix of the hashes, in the upper bits; the other bits are 0

  bool contains(uint64_t hash) const { return depth == 0 || (hash ^ prefix) >> (64 - 4 * depth) == 0; }
  Region child(unsigned nibble) const {
    return {slot, static_cast<uint8_t>(depth + 1), prefix | uint64_t{nibble} << (60 - 4 * depth)};
  }
  void encode(Writer& w) const {
    w.u64(slot);
    w.u64(depth);
    w.fixed64(prefix);
  }
  static Region decode(Reader& r) {
    const uint64_t slot = r.u64(), depth = r.u64();
    if (slot >= kSlots || depth > kDeepest) r.fail();
    return {static_cast<Slot>(slot), static_cast<uint8_t>(depth), r.fixed64()};
  }
  friend bool operator==(const Region&, const Region&) = default;
};

}  // namespace node
