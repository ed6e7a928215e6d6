// Describes a violation of linearizability in words. The operations involved are named A, B, C … in order of
// invocation.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "checkers/linear/linearizability.h"

namespace checkers::linear {

struct Finding {
  Anomaly anomaly;
  std::vector<uint32_t> operations;  // the positions of the operations that the explanation calls A, B, C …
  Text because;
  bool is_excerpt = false;
};

// True for a read that was answered with a known result.
inline bool tells(const Operation& operation) {
  return operation.kind == Kind::kRead && !operation.failed && operation.returned != kOpen &&
         operation.value != kUntold;
}
inline bool may_write(const Operation& operation) { return operation.kind != Kind::kRead && !operation.failed; }

class Letters {
 public:
  // `cast` lists the positions of the operations to name, in any order. Duplicates are allowed.
  Letters(const std::vector<Operation>& operations, std::vector<uint32_t> cast);

  const std::vector<uint32_t>& cast() const { return cast_; }  // the named operations, in order of their letters
  Text of(uint32_t position) const;
  // Returns a phrase such as "A was over at 5, before B began at 9".
  Text before(uint32_t first, uint32_t second) const;
  // Returns the letters of these operations as a phrase, such as "A, B and C".
  Text list(const std::vector<uint32_t>& positions) const;

 private:
  const std::vector<Operation>& operations_;
  std::vector<uint32_t> cast_;
};

// Builds the finding for a value that was seen but never written by any operation in `positions`. `reader` is the read
// or compare-and-set that saw the value, no later than time `seen_at`. If a failed write of the value began before
// `seen_at`, the finding mentions that write too.
Finding unwritten(const std::vector<Operation>& operations, std::span<const uint32_t> positions, uint32_t reader,
                  int64_t seen_at);

// Builds the finding for a value that was seen too early: `reader` saw the effect of `write`, but returned before
// `write` began. Only `reader` is listed among the finding's operations.
Finding from_the_future(const std::vector<Operation>& operations, uint32_t reader, uint32_t write);

// Says how many keys are undecided, why (Budget::shortage), and how far the search got with `first`, whose name is
// `key`.
Text how_far(int64_t keys, const std::string& shortage, const std::string& key, const Undecided& first);

}  // namespace checkers::linear
