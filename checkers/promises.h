// What a store's guarantees mean for one run, with one Promise object per topic. The checkers judge the run against
// these and quote them. derive_promises() (verdict.h) returns them as a table.
#pragma once

#include <string>
#include <vector>

#include "checkers/history.h"
#include "checkers/store_model.h"

namespace checkers {

struct Promises {
  explicit Promises(const TestInfo& test);

  // As the store declares them, or derived from Dynamo's settings. No checker reads those settings for another store.
  Guarantees guarantees;
  StoreModel store;
  int replicas = 0;       // N, or the number of nodes if there are fewer; 1 for a store that declares its guarantees
  std::string merge;      // the name of store.merge
  bool strict = false;    // operations use strict quorums unless they say otherwise
  bool dumps = false;     // whether the store can dump the contents of each replica
  bool contexts = false;  // whether writes name the versions they supersede; if not, they supersede all versions
  // Whether conflicts are resolved by timestamps, so that a later write may lose to an earlier one.
  bool by_clock = false;
  bool identified = false;  // whether operations carry an id, so that a retried operation counts only once
  bool kill_loses_disk = false;
  // True if all replicas end up with every write even without read repair: either anti-entropy is on, or no replica can
  // have missed a write.
  bool mended = true;
  // True if every final read must show all acknowledged writes. That is so in any of these cases:
  // - The replicas converge by themselves (`mended`).
  // - The store runs in the linearizable mode ("lin").
  // - R + W > N.
  // Unless `mended` is true, final reads through different nodes may still disagree about unacknowledged writes.
  bool finals_complete = true;
  // How many nodes may lose their disks before linearizability and isolation are no longer promised.
  int spare_disks = 0;

  // True if `by_clock` excuses only what wrong clocks can explain.
  bool fresh_but_for_clocks() const {
    return store.states_guarantees && guarantees.order == Guarantees::Order::kReadAfterWrite;
  }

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
  Promise deleted_values;  // registers: no deleted value comes back
  Promise elements_once;   // queues: an element comes out no more often than it was put in
  Promise elements_kept;   // queues: every acknowledged element comes out
  Promise linearizable;    // registers and locks: the operations are linearizable
  Promise one_object;      // sets and counters: the same
  Promise isolation;       // transactions (append, txn-register): the isolation level holds
  Promise sessions;        // registers: the session guarantees hold
};

}  // namespace checkers
