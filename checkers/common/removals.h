// Says whether a removal that names no tags has surely found its target: a member of a set, or a value of a register.
// Only then is it a violation if the target shows again. A removal at a replica that lacks the target may rightly do
// nothing (docs/reference/checkers.md, Removals).
#pragma once

#include <functional>
#include <optional>
#include <span>
#include <vector>

#include "checkers/common/lag.h"

namespace checkers {

struct RemovalTarget {
  using Operations = std::span<const Operation* const>;  // in order of invocation, without those that failed

  Operations writes;    // they put the target in
  Operations removals;  // they take it out if they find it
  Operations findable;  // the writes that such a removal may have found: `writes`, and other values of a register
  std::function<bool(const Operation& read)> is_shown_by;
};

struct SureRemoval {
  enum class Proof : uint8_t {
    kFresh,       // the store promises fresh reads
    kSettled,     // the writes had settled, and no fault was active
    kAnswer,      // the removal's answer says that it found something
    kCheckpoint,  // the settled read `checkpoint` shows that the target was gone
  };
  Proof proof = Proof::kFresh;
  const Operation *first_write = nullptr, *last_write = nullptr, *removal = nullptr, *checkpoint = nullptr;

  // Steps of a proof in which {A} is `last_write`, {B} the removal, and {D} the checkpoint.
  Text why(const Text& target) const;
};

// The rules for one key. The arguments of the constructor must outlive it.
class Removals {
 public:
  Removals(const Lag& lag, const KeyOperations& key);

  // Whether `removal` has taken out all writes of `target` that began before the event `until`. A checkpoint counts
  // only if it ended before the event `known_by`.
  std::optional<SureRemoval> sure(const RemovalTarget& target, const Operation& removal, int64_t until,
                                  int64_t known_by) const;
  // The last removal of which that holds for `read`.
  std::optional<SureRemoval> last_before(const RemovalTarget& target, const Operation& read) const;

 private:
  const Operation* checkpoint_after(const RemovalTarget& target, const Operation& removal) const;

  const Lag& lag_;
  std::vector<const Operation*> calm_reads_;  // the answered reads that no fault can have made stale
};

}  // namespace checkers
