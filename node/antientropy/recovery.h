// Refills a node that has lost its disk. Until the node is complete again it answers no strict reads: it may lack
// writes that it once acknowledged, so a read quorum that included it could miss them.
//
// An acknowledged write survives the loss of W-1 disks, so any N-W+1 complete homes include one that holds it. For each
// of its slots, the node pulls all records from that many complete homes. If there are too few, it pulls from all other
// homes, which is also how a new cluster starts. It begins one request_timeout after start-up, when no write can still
// rely on an acknowledgement from its previous incarnation.
//
//   A → B  SYNC.PULL   where to resume, and the digests of the next slots
//   B → A  SYNC.PAGE   the records of the slots that differ, where to resume, and whether B is complete
//
// After the last record, the node stores a mark that it is complete. A joining node is complete at once, because it
// owns nothing yet; it gets its data through reconfiguration/transfer.h.
#pragma once

#include <functional>
#include <map>
#include <string>

#include "node/antientropy/merkle_sync.h"

namespace node {

class Recovery {
 public:
  Recovery(Replica& replica, const MerkleSync& merkle_sync) : replica_(replica), merkle_sync_(merkle_sync) {}

  // Called at start-up and for every new routing table, since the homes to pull from may have changed.
  void begin_epoch(Turn& turn);
  void begin_anew(Turn& turn);  // restarts recovery, even if the disk is marked as complete
  // Erases the mark on disk which says that the node is complete, so that recovery also runs after a crash.
  void mark_incomplete(Turn& turn);
  void tick(Turn& turn);    // handles Timer::Kind::kRecovery
  void settle(Turn& turn);  // Ends recovery once the mark which says that the node is complete has reached the disk.

  void on_pull(Turn& turn, NodeIndex from, const SyncPull& message);
  void on_page(Turn& turn, NodeIndex from, const SyncPage& message);

  // Called just before the node marks itself as complete. `sources_were_complete` says whether it pulled from enough
  // complete homes.
  std::function<void(Turn& turn, bool sources_were_complete)> before_end;

  // The key in Table::kState of the mark which says that the node is complete.
  static constexpr const char* kCompleteKey = "whole";

 private:
  struct Source {
    std::string next;   // first key that was not pulled yet
    Instant asked{-1};  // when the outstanding page was requested; -1 if no page is outstanding
    Actor incarnation;  // the source's incarnation; if it changes, the pull starts again
    bool finished = false;
    bool complete = false;  // the source was complete for every page so far
  };
  void ask(Turn& turn, NodeIndex peer, Source& source);
  void end(Turn& turn);
  // Whether this node has pulled every slot from enough homes. N-W+1 complete homes are always enough. If
  // `only_complete` is false, having pulled from all other homes is enough too.
  bool enough(bool only_complete = false) const;
  bool pulled(NodeIndex peer, bool complete) const;

  Replica& replica_;
  const MerkleSync& merkle_sync_;
  std::map<NodeIndex, Source> sources_;
  // The journal number of the write that marks the node as complete; 0 if the mark was not written yet.
  uint64_t last_write_ = 0;
  bool timer_set_ = false;
};

}  // namespace node
