// Says whether the quorum of a read had to include a node that holds an acknowledged write.
//
// Strict quorums overlap if R+W > N. For the sloppy quorums of the built-in store, the replies decide. They list the
// homes that acknowledged a write, the nodes that answered a read, and the homes that the read skipped as down.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "checkers/input.h"

namespace checkers {

class Overlap {
 public:
  explicit Overlap(const CheckerInput& input);

  bool operator()(const Operation& read, const Operation& write) const {
    return quorums_overlap(read, write, replicas_) || why_sloppy(read, write);
  }
  // Why the sloppy `read` had to see `write`, or nullopt if it did not have to.
  std::optional<std::string> why_sloppy(const Operation& read, const Operation& write) const;

 private:
  friend class OverlappingWrites;
  bool is_checkable(const Operation& read) const;

  const int replicas_;
  // Until then, the homes of each key stay the same, and keep what they have acknowledged.
  Nanos steady_until_ = Nanos::min();
};

// Tells whether a read had to see any write of one key that was acknowledged before it began.
class OverlappingWrites {
 public:
  explicit OverlappingWrites(const Overlap& overlap) : overlap_(overlap) {}

  void add(const Operation& write);  // `write` must be acknowledged
  bool before(const Operation& read) const;

 private:
  const Overlap& overlap_;
  // When the first write returned, by the number of homes that hold it: for strict writes, and for sloppy ones.
  std::map<int, int64_t> strict_, sloppy_;
};

}  // namespace checkers
