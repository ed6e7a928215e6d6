// The interval that a read of a counter must lie in. Computing it needs only a few running sums, not the history.
//
//   low    increments that had to count when the read began + decrements that may have counted when it returned
//   high   increments that may have counted when the read returned + decrements that had to count when it began
//
// Without decrements this is the rule of Jepsen's counter.
#pragma once

#include <cstdint>

namespace checkers {

struct CounterSums {
  int64_t up = 0;
  int64_t down = 0;

  void add(int64_t delta) { (delta > 0 ? up : down) += delta; }
  void take_back(int64_t delta) { (delta > 0 ? up : down) -= delta; }
  int64_t total() const { return up + down; }
};

struct CounterInterval {
  int64_t low = 0;
  int64_t high = 0;

  bool contains(int64_t value) const { return low <= value && value <= high; }
};

// `must` sums the adds that had to count when the read began. `attempted` sums all adds that began before the read
// returned and did not fail.
inline CounterInterval interval_of(const CounterSums& must, const CounterSums& attempted) {
  return {must.up + attempted.down, attempted.up + must.down};
}

}  // namespace checkers
