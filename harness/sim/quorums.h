// Checks the quorum invariant directly on the disks. A read finds every acknowledged write because W of the key's N
// owners have it, and any R owners include one of those. That must stay true while disks are lost and refilled and
// while members come and go, whether or not a client reads at that moment. The rule is:
//
//   From its acknowledgement on, at most N-W of the owners lack a write. Owners that are refilling a lost disk do not
//   count, because they answer no strict reads.
//
// The rule applies to strict quorums and MODE lin, but not to sloppy quorums, whose writes may be on fallbacks. In MODE
// lin, a value that a read has returned must also be on a majority.
//
// A write is checked when it is acknowledged. All writes are checked again whenever a node stores a new routing table
// or declares its disk refilled. A write that no owner has any more is no longer checked: more than W-1 disks were
// lost.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "harness/sim/audit.h"
#include "node/replica/stored_key.h"
#include "node/ring/layout.h"
#include "node/wire/command.h"

namespace harness::sim {

class Quorums {
 public:
  Quorums(Audit::DiskOf disk_of, Audit::Broke broke, std::vector<std::string> nodes)
      : disk_of_(std::move(disk_of)), broke_(std::move(broke)), nodes_(std::move(nodes)), pending_(nodes_.size()) {}

  void on_start(const node::Options& options);
  void on_copy(const node::WriteRequest& write);  // called when a copy of a write is sent to one of the key's homes
  void on_persist(int node, const node::Persist& persist);
  void on_synced(int node, uint64_t through);
  void on_lost_disk();
  void on_old_disk(int node);  // the node's disk was replaced by an older backup
  void on_answer(int node, const node::Words& request, const std::string& reply);

 private:
  struct Write {
    node::StoredKey key;
    // The encoded deltas that may be this write. Several can match, because a client's operation is recognised only by
    // its identity or its value.
    std::vector<std::string> deltas;
    size_t needed = 0;  // the write quorum, W
  };
  void use(const node::RoutingTable& table);
  void add_held(Write& write, const node::Command& command);
  void on_erased(int node, const node::StoredKey& key);
  void check_all(int node, const char* since);
  // Among the owners whose disks are complete: how many lack a write, and whether any has it.
  struct Spread {
    size_t lacking = 0;
    bool somewhere = false;
  };
  Spread spread(const node::StoredKey& key, const std::string& delta);
  bool is_on_quorum(const Write& write);
  bool lost(const Write& write);
  bool is_complete(int node) const;
  uint64_t stored_epoch(int node) const;

  const Audit::DiskOf disk_of_;
  const Audit::Broke broke_;
  const std::vector<std::string> nodes_;
  std::set<int> outdated_;  // nodes that run on an old backup and have not yet refilled their disk
  std::set<int> ever_complete_;
  bool in_transition_ = false;
  // Nodes that refilled their disk during a membership change, each with the epoch that ends the change. If that epoch
  // begins before such a node has fetched all its data again, the node answers no reads during that epoch
  // (node/reconfiguration/transfer.h). The node counts as an owner again once it stores the routing table of that epoch
  // or a later one.
  std::map<int, uint64_t> refetching_;
  uint64_t epoch_ = 0;
  node::Directory directory_;
  node::Layout layout_;
  std::vector<int> node_of_member_;                        // directory index -> node number, or -1
  std::map<std::string, std::deque<std::string>> copies_;  // recently sent deltas, keyed by storage key
  std::map<std::string, std::vector<Write>> acknowledged_;
  struct Pending {
    uint64_t number = 0;  // the write's number in the journal, or 0 if there is none
    const char* what = "";
  };
  // For each node, the storage write that it has not synced yet and whose sync will trigger check_all().
  std::vector<Pending> pending_;
  node::EncodedRecord held_, asked_;
};

}  // namespace harness::sim
