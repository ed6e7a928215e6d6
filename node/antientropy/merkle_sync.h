// Anti-entropy (Dynamo §4.7). Two nodes compare the slots of which both are homes, descending their Merkle trees
// (replica/tree.h), and send each other only the records that differ.
//
//   A → B  SYNC.GROUPS    one digest of all shared slots
//   B → A  SYNC.GROUPS    if that differs: the digests of 128 groups of slots
//   A → B  SYNC.SLOTS     the digests of the slots in the groups that differ
//
// From then on each side answers with details of the regions that differ, until nothing is left to compare:
//
//   SYNC.BRANCHES  for a region with many keys: the digests of its sixteen parts
//   SYNC.LEAVES    for a region with few keys: the hash and digest of each key
//   SYNC.WANT      the keys that the sender lacks or holds differently; it sends its own versions as REPAIR
//
// If nothing differs, a round is one message of some tens of bytes. After the two nodes were out of contact,
// differences are likely, so A starts with the 128 groups. A write in flight looks like a difference, so recently
// changed slots are mostly skipped. A false difference only costs a message, because merging is idempotent.
//
// A node that is far behind would get each record from every peer, and as a hint too. So while much data arrives from
// one peer, the node compares with no other, and sends that peer nothing back. While hints pour in, it compares with
// nobody. Records are sent in the batches of handoff/handoff.h, and no round begins before the previous has arrived.
#pragma once

#include <vector>

#include "node/handoff/handoff.h"

namespace node {

class MerkleSync {
 public:
  MerkleSync(Replica& replica, Handoff& handoff)
      : replica_(replica), handoff_(handoff), limits_(replica.options().limits) {
    begin_epoch();
  }
  void begin_epoch();  // called when the routing table has changed

  // Begins an exchange with the next peer that is up. Called every anti_entropy_interval.
  void begin(Turn& turn);
  // Begins an anti-entropy exchange with `peer`. If the last exchange was cut short and a follow-up is due, this one
  // resumes it. Otherwise the peer has just become reachable again, and all slots are compared, even recently changed
  // ones.
  void begin_with(Turn& turn, NodeIndex peer);

  // Called for each record that was news to this node. `from` is kNobody for a hint.
  void on_supplied(NodeIndex from, size_t bytes, Instant now);
  void pause_until(Instant time) { supply_ = {.until = time}; }
  bool compares_with(NodeIndex peer, Instant now) const;

  void on_groups(Turn& turn, NodeIndex from, const SyncGroups& message);
  void on_slots(Turn& turn, NodeIndex from, const SyncSlots& message);
  void on_branches(Turn& turn, NodeIndex from, const SyncBranches& message);
  void on_leaves(Turn& turn, NodeIndex from, const SyncLeaves& message);
  void on_want(Turn& turn, NodeIndex from, const SyncWant& message);

 private:
  struct Answer;
  const std::vector<Slot>& shared(NodeIndex peer) const;  // the slots that both replicate, sorted
  void begin_round(Turn& turn, NodeIndex peer, bool all);
  bool compared(Slot slot) const;
  bool shares(NodeIndex peer, Slot slot) const;
  bool busy(Slot slot, Instant now) const;
  void catch_up(Instant now);
  void count(Slot slot);
  std::vector<uint64_t> group_digests(NodeIndex peer, bool all, Instant now);
  void compare(Turn& turn, NodeIndex from, const std::vector<std::pair<Slot, uint64_t>>& digests);
  void look_into(const Region& region, Answer& answer) const;
  void send(Turn& turn, NodeIndex to, Answer answer);
  void schedule_follow_up(Turn& turn, NodeIndex peer);
  // Queues a record, unless those that answer the current message have reached Limits::sync_bytes. `sent` is their
  // size.
  void send_record(Turn& turn, NodeIndex to, const Tree::Item& item, size_t& sent);

  Replica& replica_;
  Handoff& handoff_;
  // Bounds the size of one exchange. Differences that do not fit are found again in the next round.
  const Limits& limits_;
  NodeIndex last_ = 0;
  uint64_t round_ = 0;
  std::vector<bool> follow_up_due_;        // per peer: a follow-up exchange is scheduled
  std::vector<Slot> resume_;               // per peer: the slot at which the last exchange was cut short
  std::vector<std::vector<Slot>> shared_;  // per peer: the result of shared()
  std::vector<size_t> next_group_;         // per peer: the group of slots with which the next exchange begins
  // groups_ and counted_ are updated incrementally, so comparing unchanged data costs nothing.
  // Per peer and group of slots: the digest of the group's slots that this node and the peer both replicate.
  std::vector<std::vector<uint64_t>> groups_;
  std::vector<uint64_t> counted_;  // per slot: the digest that groups_ currently includes
  std::vector<Slot> busy_;         // recently changed slots, sorted; updated by catch_up()
  struct Supply {
    NodeIndex from = Directory::kNobody;  // the only peer to compare with, before `until`
    Instant until{0};
    size_t bytes = 0;  // have arrived since `counted_since`
    Instant counted_since{0};
  } supply_;
};

}  // namespace node
