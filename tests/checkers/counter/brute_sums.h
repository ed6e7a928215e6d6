// The values that a read of a counter may return, found by trying every subset of the adds that may have counted.
#pragma once

#include <cstdint>
#include <set>
#include <vector>

#include "checkers/operations.h"

namespace checkers {

struct BruteSums {
  std::set<int64_t> attempted;  // the sums of any adds that began before the read returned, and did not fail
  std::set<int64_t> fresh;      // those of them that include every add acknowledged before the read began
};

inline BruteSums brute_sums(const Operation& read, const Operations& operations) {
  std::vector<int64_t> deltas;
  uint32_t acknowledged = 0;
  for (const Operation& add : operations.all()) {
    if (add.f() != "add" || add.failed() || add.invoked > read.returned) continue;
    if (add.ok() && add.returned < read.invoked) acknowledged |= 1u << deltas.size();
    deltas.push_back(add.argument().integer());
  }
  BruteSums sums;
  for (uint32_t subset = 0; subset < 1u << deltas.size(); ++subset) {
    int64_t sum = 0;
    for (size_t i = 0; i < deltas.size(); ++i) sum += (subset >> i & 1) != 0 ? deltas[i] : 0;
    sums.attempted.insert(sum);
    if ((subset & acknowledged) == acknowledged) sums.fresh.insert(sum);
  }
  return sums;
}

}  // namespace checkers
