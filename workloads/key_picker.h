// Picks one of the keys that are in use, so that operations meet on keys however many there are.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>

#include "workloads/workload.h"

namespace workloads {

// Picks evenly, unless the keys are so many that a run would seldom come back to one. Then half of the picks go to two
// hot keys. The hot keys keep changing, because a key with hundreds of concurrent operations is expensive to check.
class KeyPicker {
 public:
  // `run_length` is Load::run_length.
  KeyPicker(int keys, int64_t run_length)
      : keys_(static_cast<uint64_t>(std::max(1, keys))),
        sparse_(keys > kManyKeys || (run_length > 0 && run_length < kLeastVisits * keys)) {}

  // Returns a number from 0 to `keys` - 1.
  size_t pick(Random& random) {
    if (!sparse_ || random.chance(50)) return random.below(keys_);
    return (hot_picks_++ / kPicksWhileHot + random.below(2)) % keys_;
  }

 private:
  static constexpr int kManyKeys = 100;  // at any rate, since a slow store may answer far less than the rate asks for
  static constexpr int64_t kLeastVisits = 5;
  static constexpr uint64_t kPicksWhileHot = 16;

  uint64_t keys_;
  bool sparse_;
  uint64_t hot_picks_ = 0;
};

}  // namespace workloads
