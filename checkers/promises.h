// What the settings of a run promise, one Promise per topic. The checkers judge by these rows and cite them;
// derive_promises() (verdict.h) returns the same rows as the promise table.
#pragma once

#include <string>
#include <vector>

#include "checkers/history.h"

namespace checkers {

struct Terms {
  explicit Terms(const TestInfo& test);

  int replicas = 0;     // N, or the number of nodes where that is smaller
  bool strict = false;  // operations use strict quorums unless they say otherwise
  bool dumps = false;   // the target shows what each replica holds
  // The harness does not know how the store replicates, and judges it only by what its target file promises.
  bool black_box = false;
  // Any store but the built-in Dynamo: a black box, or Maelstrom's nodes. Messages never describe such a store by N, R,
  // W, siblings or sloppy quorums. This changes only wording, never a verdict.
  bool foreign = false;
  bool contexts = false;    // writes name the versions that they supersede; otherwise a write supersedes all
  bool by_clock = false;    // timestamps resolve conflicts of plain values, so a later write may lose to an earlier one
  bool identified = false;  // a retry under the same identity counts once
  bool kill_loses_disk = false;
  // True if replicas catch up without being read (anti-entropy), or if no replica can have missed a write.
  bool mended = true;
  // True if every final read must show all acknowledged writes: when `mended` holds, or when R+W > N. Unless `mended`
  // holds, an unacknowledged write may still show through one node and not through another.
  bool finals_complete = true;
  // In MODE lin: how many nodes may lose their disks. Such a node is refilled from a majority before it answers again.
  int spare_disks = 0;

  Promise convergence;
  Promise power_cycle;  // what is on disk survives kill -9 of all nodes at the end
  Promise quorum_reads;
  Promise availability;
  Promise crashes;
  Promise lost_additions;  // cart, set
  Promise returned_items;  // cart, set
  Promise honest_items;    // cart, set: no invented items, and correct quantities
  Promise counter_total;   // counter: the final value
  Promise counter_bounds;  // counter: the bounds of reads during the run
  Promise lost_writes;     // register
  Promise honest_values;   // register: no invented or superseded values
  Promise elements_once;   // queue
  Promise elements_kept;   // queue
  Promise linearizable;    // register, lock
  Promise isolation;       // append, txn-register
  Promise sessions;        // register
};

}  // namespace checkers
