// Drops misplaced records: those in slots of which this node is no longer a home. Usually the homes have them already.
// A record that a home lacks, or holds differently, first becomes a hint for that home (handoff.h).
//
//   A → each home B  STRAYS         slots with their digests
//   B → A            STRAYS.KNOWN   the slots that are equal; for the others, the hash and digest of each key
//
// A node that has left the cluster simply erases its data.
#pragma once

#include <map>
#include <vector>

#include "node/replica/replica.h"

namespace node {

class MisplacedRecords {
 public:
  explicit MisplacedRecords(Replica& replica) : replica_(replica) {}

  void begin_epoch() { asked_.clear(); }
  void tick(Turn& turn);  // every handoff_interval
  void on_held(Turn& turn, NodeIndex from, const MisplacedHeld& message);
  void on_known(Turn& turn, NodeIndex from, const MisplacedKnown& message);

 private:
  struct Question {
    uint64_t digest = 0;             // of the slot, when the homes were asked
    std::vector<NodeIndex> waiting;  // the homes that have not answered
  };
  // `theirs` has the keys of the home's copy of the slot, or is null if that copy is equal.
  void on_answer(Turn& turn, NodeIndex home, Slot slot, const SyncLeaves::Leaf* theirs);
  void drop(Turn& turn, Slot slot);
  const Tree& tree() const { return replica_.records.tree(); }

  Replica& replica_;
  std::map<Slot, Question> asked_;
  Instant asked_at_{0};
};

}  // namespace node
