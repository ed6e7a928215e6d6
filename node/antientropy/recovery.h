// Refills a node that has lost its disk, or records on it. Until recovery ends, the node answers no strict reads: it
// may lack writes that it once acknowledged, so a read quorum that included it could miss them.
//
// A replica is "complete" if it is not recovering itself. Any N-W+1 complete replicas together hold every acknowledged
// write. So for each of its slots, the node fetches all records (fetcher.h) from that many complete replicas. If there
// are too few, as in a new cluster, it fetches from all other replicas. It begins one request_timeout after start-up.
// By then, every write that the node acknowledged before the restart has finished or timed out.
//
// After the last record, the node stores a "recovery complete" marker. A joining node is complete at once, because it
// owns nothing yet; it gets its data through reconfiguration/transfer.h.
#pragma once

#include <functional>

#include "node/antientropy/fetcher.h"
#include "node/antientropy/merkle_sync.h"

namespace node {

class Recovery {
 public:
  Recovery(Replica& replica, MerkleSync& merkle_sync)
      : fetcher(replica, Cause::Kind::kRefill), replica_(replica), merkle_sync_(merkle_sync) {}

  // Called at start-up and for every new routing table. Restarts any unfinished fetching of data, because the replicas
  // to fetch from may have changed.
  void begin_epoch(Turn& turn);
  void begin_anew(Turn& turn);  // restarts recovery, even if the disk is marked as complete
  // Erases the "recovery complete" marker from the disk, so that recovery also runs after a crash.
  void mark_incomplete(Turn& turn);
  void tick(Turn& turn);    // handles Timer::Kind::kRecovery
  void settle(Turn& turn);  // ends recovery once the "recovery complete" marker is on disk

  // Answers a recovering node of a version before 0.6.0.
  SyncPage page_for_old_version(NodeIndex from, const SyncPull& pull) const;

  Fetcher fetcher;
  // Called just before recovery ends. `sources_were_complete` is true if the node fetched from enough replicas that
  // were not recovering themselves.
  std::function<void(Turn& turn, bool sources_were_complete)> before_end;

  // The key of the "recovery complete" marker in Table::kState.
  static constexpr const char* kCompleteKey = "whole";

 private:
  void end(Turn& turn);
  // Whether this node has fetched every slot from enough replicas. It is enough to have fetched from N-W+1 replicas
  // that are not recovering themselves. If `only_complete` is false, it is also enough to have fetched from all other
  // replicas.
  bool enough(bool only_complete = false) const;
  bool has_fetched(NodeIndex peer, bool complete) const;

  Replica& replica_;
  MerkleSync& merkle_sync_;
  // The journal sequence number under which the "recovery complete" marker was written; 0 before that write.
  uint64_t last_write_ = 0;
  bool timer_set_ = false;
};

}  // namespace node
