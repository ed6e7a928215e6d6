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
  // True for any store but the built-in Dynamo: a black box, or Maelstrom's nodes. Messages never describe such a store
  // by N, R, W, siblings or sloppy quorums. This flag changes only wording, never a verdict.
  bool foreign = false;
  bool contexts = false;    // writes name the versions that they supersede; otherwise a write supersedes all
  bool by_clock = false;    // timestamps resolve conflicts of plain values, so a later write may lose to an earlier one
  bool identified = false;  // whether operations carry an id, so that a retried operation counts only once
  bool kill_loses_disk = false;
  // True if replicas catch up without being read (anti-entropy), or if no replica can have missed a write.
  bool mended = true;
  // True if every final read must show all acknowledged writes, which is the case when `mended` is true or when R+W >
  // N. If `mended` is false, an unacknowledged write may still show through one node and not through another.
  bool finals_complete = true;
  // In MODE lin: how many nodes may lose their disks. A node that lost its disk is refilled from a majority before it
  // answers again.
  int spare_disks = 0;

  Promise convergence;
  Promise power_cycle;  // what is on disk survives kill -9 of all nodes at the end
  Promise quorum_reads;
  Promise availability;
  Promise crashes;
  Promise lost_additions;  // carts and sets: no acknowledged addition is lost
  Promise returned_items;  // carts and sets: no removed item comes back
  Promise honest_items;    // carts and sets: no item is invented, and quantities are correct
  Promise counter_total;   // counters: the final value is right
  Promise counter_bounds;  // counters: reads during the run stay within their bounds
  Promise lost_writes;     // registers: no acknowledged write is lost
  Promise honest_values;   // registers: reads show no invented or superseded values
  Promise elements_once;   // queues: an element comes out no more often than it was put in
  Promise elements_kept;   // queues: every acknowledged element comes out
  Promise linearizable;    // registers and locks: the operations are linearizable
  Promise isolation;       // transactions (append, txn-register): the isolation level holds
  Promise sessions;        // registers: the session guarantees hold
};

}  // namespace checkers
