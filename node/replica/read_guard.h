// The three reasons why a node may not show its own copy of a key to a read. In each case the node cannot be sure that
// its disk holds what it should:
//
//   reason                    the copy may                      hidden from          until
//   not complete              lack acknowledged writes          strict reads         recovery has ended
//   too few witnesses         come from an old disk image       strict reads         W-1 other homes have sent Hello
//   may resurrect deletions   hold keys deleted long ago        other nodes' reads   any member has sent Hello
//
// "Strict" includes MODE lin. reconfiguration/transfer.h lifts the first reason, reconfiguration/introductions.h the
// others.
#pragma once

#include <cstddef>
#include <vector>

#include "node/ring/layout.h"

namespace node {

struct ReadGuard {
  // The node holds everything that it ever acknowledged: it has kept its disk, or has recovered from losing it.
  bool complete = true;

  // The members that have not sent a Hello message since this node restarted from a non-empty disk. A Hello from any of
  // them could still reveal that the disk was rolled back, for example to a backup.
  std::vector<NodeIndex> silent_witnesses;

  // Set if the disk was last written long ago, and no member has sent a Hello message yet. Such a disk may hold deleted
  // keys whose tombstones the cluster has already erased. While the flag is set, the node delivers no hints, and does
  // not use its own copy to repair other replicas.
  bool may_resurrect = false;

  struct Read {
    bool sloppy = false;
    bool for_peer = false;  // another node coordinates the read
    // How many replicas, counting this node, must have confirmed that our disk was not rolled back. Either 0 or the
    // result of witnesses_for().
    size_t witnesses = 0;
  };

  // Returns how many replicas must confirm that this node's disk was not rolled back, before the node answers a read.
  //   - If R+W > N, the result is W. Reads must then be fresh even if W-1 disks are lost or rolled back. Any W replicas
  //     include an intact one, which can detect the rollback.
  //   - Otherwise reads need not be fresh, and the result is 0.
  static size_t witnesses_for(size_t r, size_t w, size_t n) { return r + w > n ? w : 0; }

  // Whether the node is available for sloppy reads (if `sloppy` is true) or for strict reads. A recovering node is
  // available only for sloppy reads.
  bool takes_part(bool sloppy) const { return sloppy || complete; }

  // Whether this node may answer `read` from its own copy of the key. `placement` lists the key's replicas.
  bool allows(const Placement& placement, const Read& read) const {
    if (!takes_part(read.sloppy) || (read.for_peer && may_resurrect)) return false;
    if (read.sloppy) return true;
    size_t silent = 0;
    for (const NodeIndex node : silent_witnesses) silent += placement.is_home(node);
    return silent == 0 || placement.homes - silent >= read.witnesses;
  }
};

}  // namespace node
