// Explains the sum that a read of a counter returned, from the clients' operations alone.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/report/story/trace.h"

namespace checkers {
class LostDisks;
}

namespace harness {

// What the store's guarantees allow for the increments of a counter. A story must use the same sums as the proof.
struct SumRules {
  bool identified = true;                           // if false, an increment may count once for each attempt
  const checkers::LostDisks* lost_disks = nullptr;  // if not null, they may excuse acknowledged increments

  bool lasts(const checkers::Operation& add, checkers::Nanos until) const;
  int64_t most(const checkers::Operation& add) const;  // the amount by which it may change the counter
};

struct Origin {
  std::vector<const checkers::Operation*> operations;  // the earlier increments, unless there are too many
  int64_t least = 0, most = 0;                         // what they add up to
  std::string sum;                                     // the same as text; empty if the read lies between them
  int64_t excess = 0;  // how far the counter is above the nearest possible sum; negative if it is below
};

// `all` are the operations on the key of `found`. Returns nothing unless that is an answered read of a counter.
std::optional<Origin> origin_of(const checkers::Operation& found, const checkers::KeyOperations& all,
                                const SumRules& rules = {});

}  // namespace harness
