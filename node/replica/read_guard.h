// The three reasons why a node may not show its own copy of a key to a read. In each case the node cannot be sure that
// its disk holds what it should:
//
//   reason                    the copy may                      hidden from          until
//   not complete              lack acknowledged writes          strict reads         recovery has ended
//   too few witnesses         come from an old disk image       strict reads         W-1 other homes have sent Hello
//   may resurrect deletions   hold keys deleted long ago        other nodes' reads   any member has sent Hello
//
// "Strict" includes MODE lin. antientropy/recovery.h lifts the first reason, reconfiguration/introductions.h the
// others.
#pragma once

#include <cstddef>
#include <vector>

#include "node/ring/layout.h"

namespace node {

struct ReadGuard {
  // The node holds everything that it ever acknowledged: it has kept its disk, or has recovered from losing it.
  bool complete = true;

  // The members that have not sent a Hello since this node started with data on its disk. Any of these members may know
  // that the disk is an old image.
  std::vector<NodeIndex> silent_witnesses;

  // The disk was last written so long ago that tombstones may have been erased since, and no member has confirmed the
  // disk yet. While this flag is set, the node also delivers no hints, and repairs no replica from its own copy.
  bool may_resurrect = false;

  struct Read {
    bool sloppy = false;
    bool for_peer = false;  // another node coordinates the read
    // How many homes, this node included, must have vouched for the disk: the result of witnesses_for(), or 0.
    size_t witnesses = 0;
  };

  // How many homes must vouch for this node's disk before it answers a read. With R+W > N, reads must be fresh even if
  // W-1 disks are lost or old. So W homes must vouch, because at least one of them remembers the disk's true age.
  // Smaller quorums promise nothing, and need no witnesses.
  static size_t witnesses_for(size_t r, size_t w, size_t n) { return r + w > n ? w : 0; }

  // Whether the node answers any reads of the given kind, sloppy or strict. If not, the node counts as unavailable for
  // such reads.
  bool takes_part(bool sloppy) const { return sloppy || complete; }

  // Whether the node's copy of a key with this placement may be shown to the read.
  bool allows(const Placement& placement, const Read& read) const {
    if (!takes_part(read.sloppy) || (read.for_peer && may_resurrect)) return false;
    if (read.sloppy) return true;
    size_t silent = 0;
    for (const NodeIndex node : silent_witnesses) silent += placement.is_home(node);
    return silent == 0 || placement.homes - silent >= read.witnesses;
  }
};

}  // namespace node
