// Erases tombstones. A tombstone is the causal context that remains of a deleted key. It must be kept as long as any
// node may hold a version that it supersedes.
//
// Once a tombstone is older than reap_after, the key's first replica asks every member for permission to erase it. A
// replica of the key agrees if it holds the same tombstone and no hint for the key. Any other member agrees if it holds
// nothing for the key. When all have agreed, each replica erases the tombstone. Nothing is erased while a member is
// down, since it may hold a hint.
//
//   A → all members   REAP.ASK     keys and digests
//   B → A             REAP.AGREE   those that may be erased
//   A → the replicas  REAP         keys and digests
//
// If a replica misses REAP, anti-entropy copies its tombstone back to the others, and the procedure starts again.
//
// reap_after must exceed the time for which clients retry. Once the tombstone is gone, a retried operation can no
// longer be recognised as a duplicate.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "node/replica/replica.h"

namespace node {

bool is_tombstone(std::string_view bytes);  // whether the encoded record is a tombstone

class Reaper {
 public:
  explicit Reaper(Replica& replica) : replica_(replica) {}

  void tick(Turn& turn);         // scans some slots for tombstones, and abandons a vote that has timed out
  void begin_round(Turn& turn);  // unless one is running, or there is nothing to erase
  void on_ask(Turn& turn, NodeIndex from, const RequestId& id, const ReapAsk& message);
  void on_agree(Turn& turn, NodeIndex from, const RequestId& id, const ReapAgree& message);
  void on_reap(Turn& turn, const Reap& message);

  static constexpr Duration kInterval = std::chrono::milliseconds(500);

 private:
  // The latest scan of a slot. A slot is scanned again only if it has changed, or has a tombstone that is old enough.
  struct Scan {
    uint64_t digest = 0;                              // of the slot
    std::vector<std::pair<uint64_t, Instant>> found;  // sorted: each tombstone's digest, and when it was first found
    Instant oldest = Instant::max();
  };
  struct Round {  // one vote of all members on erasing tombstones; only one runs at a time
    RequestId id;
    Instant ends{0};
    Tombstones tombstones;        // those that no member has refused to erase
    std::set<NodeIndex> missing;  // members that have not answered yet
  };
  // Tombstones that were first found by `due` go into ripe_.
  void scan(Slot slot, Instant now, Instant due);
  bool first_home(Slot slot) const;
  void finish_round(Turn& turn);
  bool agrees(const std::string& key, uint64_t digest) const;
  bool everybody_is_up(Instant now) const;
  void note(Turn& turn);

  Replica& replica_;
  unsigned next_slot_ = 0;
  std::map<Slot, Scan> scans_;  // of the slots of which this node is the first home
  Tombstones ripe_;             // wait for a round
  Round round_;
};

}  // namespace node
