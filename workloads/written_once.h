// A store can drop a write unseen if a later write replaces it, because only the last value of each key is read at the
// end. So some writes go to fresh keys that are never written again.
#pragma once

#include <algorithm>
#include <cstdint>

#include "workloads/workload.h"

namespace workloads {

// Decides which writes go to a fresh key that is written only once. Each such key costs a final read at every node, so
// the share of these writes shrinks as the run goes on. A short run has enough such keys, and a million writes have
// fewer than 2,000.
class WrittenOnce {
 public:
  // At first, one write in `one_in` is chosen.
  explicit WrittenOnce(uint64_t one_in) : one_in_(one_in) {}

  bool is_next(Random& random) { return random.below(std::max(one_in_ * kPlenty, ++writes_)) < kPlenty; }

 private:
  static constexpr uint64_t kPlenty = 150;

  const uint64_t one_in_;
  uint64_t writes_ = 0;
};

}  // namespace workloads
