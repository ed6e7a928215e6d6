// A bounded map from hashes to numbers. When it is full it is cleared completely, which keeps runs deterministic. It
// uses open addressing for speed, because the simulator makes a million look-ups per second.
#pragma once

#include <algorithm>
#include <cstdint>
#include <vector>

namespace harness::sim {

class Remembered {
 public:
  // Returns the value for `hash`. If the map has no such value yet, inserts `first` as the value.
  uint64_t& at(uint64_t hash, uint64_t first) {
    if (count_ >= kMost) {
      std::fill(slots_.begin(), slots_.end(), Slot{});
      count_ = 0;
    }
    if (2 * count_ >= slots_.size()) grow();
    hash |= kTaken;
    Slot& slot = slot_of(slots_, hash);
    if (slot.hash == 0) {
      slot = {hash, first};
      ++count_;
    }
    return slot.value;
  }
  // Begins to load the entry for `hash` into the processor's cache.
  void prefetch(uint64_t hash) const {
    if (!slots_.empty()) __builtin_prefetch(&slots_[hash & (slots_.size() - 1)]);
  }

 private:
  static constexpr size_t kMost = 1u << 16;
  static constexpr uint64_t kTaken = uint64_t{1} << 63;  // set in every stored hash, so that 0 marks a free slot
  struct Slot {
    uint64_t hash = 0;
    uint64_t value = 0;
  };

  static Slot& slot_of(std::vector<Slot>& slots, uint64_t hash) {
    size_t at = hash & (slots.size() - 1);
    while (slots[at].hash != 0 && slots[at].hash != hash) at = (at + 1) & (slots.size() - 1);
    return slots[at];
  }
  void grow() {
    std::vector<Slot> larger(slots_.empty() ? 256 : 2 * slots_.size());
    for (const Slot& slot : slots_) {
      if (slot.hash != 0) slot_of(larger, slot.hash) = slot;
    }
    slots_ = std::move(larger);
  }

  std::vector<Slot> slots_;  // the size is a power of two, and at most half of the slots are taken
  size_t count_ = 0;
};

}  // namespace harness::sim
