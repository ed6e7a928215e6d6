// A Fenwick tree (Fenwick 1994). It counts the items added so far at or after a given position, in O(log n) per call.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

namespace checkers {

class RunningCounts {
 public:
  explicit RunningCounts(size_t positions) : sums_(positions + 1, 0) {}
  void add(size_t position) {
    for (size_t i = position + 1; i < sums_.size(); i += i & (~i + 1)) ++sums_[i];
    ++all_;
  }
  int64_t from(size_t position) const {  // the number of items at `position` or later
    int64_t before = 0;
    for (size_t i = position; i > 0; i -= i & (~i + 1)) before += sums_[i];
    return all_ - before;
  }

 private:
  std::vector<int64_t> sums_;
  int64_t all_ = 0;
};

}  // namespace checkers
