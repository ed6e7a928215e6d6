// How a node gets the data of slots that it owns but may lack (Dynamo §4.9). It fetches the records of the other owners
// (antientropy/fetcher.h), and merges them. A slot with an equal digest is skipped, so an interrupted transfer resumes
// cheaply. It asks all owners that are up. How many of them must answer depends on why it lacks the slots.
//
// A new owner fetches everything from max(N-W, N-R, N/2)+1 old owners (rounded down) that are not recovering
// themselves. During the change, requests need quorums of both the old and the new owners. That leaves requests from
// coordinators with an older table. An old owner answers a fetch only in the epoch of the change, and from then on
// refuses requests of older epochs. So:
//   - The new owner has every write that was acknowledged under an older table. W owners held the write, and fewer than
//     W were not asked. They stored it before they adopted the new table, because a coordinator ignores
//     acknowledgements from a newer epoch than its own.
//   - No further request can succeed under an older table, because fewer than R or W owners would still serve it.
// When N, R or W change, every owner fetches by this rule. Afterwards any quorum finds all earlier writes.
//
// A node that has lost its disk, or records on it, recovers: it fetches all its slots, and answers no strict read
// meanwhile. Any N-W+1 owners that are not recovering themselves hold every acknowledged write. If there are too few,
// as in a new cluster, it fetches from all other owners.
//
// A node without its disk first waits until no request can rely on its previous incarnation
// (Replica::former_life_over). That incarnation may have reported a transfer as done. If the change so ends early, the
// node recovers.
#pragma once

#include <cstdint>
#include <functional>
#include <set>
#include <vector>

#include "node/antientropy/fetcher.h"
#include "node/antientropy/merkle_sync.h"

namespace node {

class Transfer {
 public:
  Transfer(Replica& replica, MerkleSync& merkle_sync)
      : fetcher(replica, Cause::Kind::kTransfer), replica_(replica), merkle_sync_(merkle_sync) {}

  void begin_epoch(Turn& turn);      // also called at start-up
  void recover(Turn& turn);          // begins a recovery, even if the disk is marked as complete
  void mark_incomplete(Turn& turn);  // erases that mark, so that the node also recovers after a crash
  void on_due(Turn& turn);           // handles Timer::Kind::kTransfer
  void settle();                     // ends a recovery once the mark is on disk

  // Whether this node has fetched enough for all its new slots.
  bool done(Instant now) const { return slots_left() == 0 && (moving_.empty() || !fetcher.is_busy(now)); }
  // Whether this node is gaining the slot, and has not fetched it yet.
  bool lacks(Slot slot) const;
  // Whether `table` makes this node an owner of such a slot. Must be called before begin_epoch() runs for `table`.
  bool is_cut_short_by(const RoutingTable& table) const;
  size_t slots_left() const;
  // The nodes that must fetch something in the current change.
  const std::set<NodeIndex>& gaining() const { return gaining_; }

  Fetcher fetcher;
  // Called just before a recovery ends. The flag says whether N-W+1 of its sources were not recovering themselves.
  std::function<void(Turn& turn, bool sources_were_complete)> before_recovered;
  static constexpr const char* kCompleteKey = "whole";  // the key of the mark in Table::kState

 private:
  struct Range {
    unsigned begin = 0, end = 0;
    std::vector<NodeIndex> sources;  // the other old owners, except those that an operator has declared dead
    size_t needed = 0;
    bool is_new = false;  // this node is not one of the old owners
  };
  void plan(const Placement& placement);
  size_t fetched_from(const Range& range, bool only_complete) const;
  bool has_enough(const Range& range) const;
  bool is_recovering() const { return !replica_.guard.complete && marked_by_ == 0; }
  bool try_to_end_recovery(Turn& turn);
  void set_timer(Instant at);

  Replica& replica_;
  MerkleSync& merkle_sync_;
  std::set<NodeIndex> gaining_;
  std::vector<Range> moving_, lost_;  // what this node fetches for the current change, and to recover
  uint64_t marked_by_ = 0;            // the journal number of the write of the mark; 0 before that write
  bool is_timer_set_ = false;
};

}  // namespace node
