// Checks the quorum invariant directly on the simulated disks. A read finds every acknowledged write because W of the
// key's N replicas have it, and any R replicas include one of those. This must hold at all times, even while disks are
// lost and refilled or the membership changes. The invariant is:
//
//   Once a write is acknowledged, at most N-W of the key's replicas lack it. Replicas that are refilling a lost disk
//   do not count, because they answer no strict-quorum reads.
//
// It applies to strict quorums and MODE lin. It does not apply to sloppy quorums, whose writes may be on fallback
// nodes. In MODE lin, a value that a read has returned must also be on a majority.
//
// A write is checked when it is acknowledged. All writes are checked again whenever a node stores a new routing table
// or declares its disk refilled. If no replica has a write any more, more than W-1 disks were lost, and that write is
// no longer checked.
#pragma once

#include <array>
#include <cstdint>
#include <deque>
#include <map>
#include <set>
#include <string>
#include <unordered_map>
#include <vector>

#include "harness/dynamo/simulation/audit.h"
#include "node/replica/stored_key.h"
#include "node/ring/layout.h"
#include "node/wire/command.h"

namespace harness::sim {

// Returns one field of the metadata in the reply to a command with the option META. Such a reply is an array of two:
// the reply proper, and an array of names and values. `before` is the field's name with the RESP framing around it.
std::string_view meta_field(std::string_view reply, std::string_view before);

class Quorums {
 public:
  Quorums(Audit::DiskOf disk_of, Audit::Broke broke, std::vector<std::string> nodes)
      : disk_of_(std::move(disk_of)), broke_(std::move(broke)), nodes_(std::move(nodes)), pending_(nodes_.size()) {}

  void on_start(const node::Options& options);
  // Called when a write is sent to one of the key's replicas.
  void on_copy(const std::string& storage_key, const std::string& delta);
  void on_persist(int node, const node::Persist& persist);
  void on_synced(int node, uint64_t through);
  void on_lost_disk();
  void on_old_disk(int node);  // the node's disk was replaced by an older backup
  void on_answer(int node, const node::Words& request, const std::string& reply);

  bool has_seen_a_change() const { return has_seen_a_change_; }  // of members, of their ranges or of quorums
  std::vector<int> owners_of(const node::StoredKey& key) const;  // without those that were removed as lost
  bool has_on_disk(int node, const node::StoredKey& key, const std::string& delta);

 private:
  struct Write {
    node::StoredKey key;
    // The encoded deltas that may belong to this write. There can be several, because a delta is matched to a client's
    // operation only by request id or by value.
    std::vector<std::string> deltas;
    size_t needed = 0;  // the write quorum, W
  };
  // Nearly every write is answered before this many more writes of its key are sent to replicas.
  static constexpr size_t kRecent = 64;
  // The writes of one key that were sent to replicas.
  struct Sent {
    std::deque<std::string> deltas;          // oldest first
    std::array<uint64_t, kRecent> hashes{};  // those of the recent deltas, as a ring
    size_t count = 0;
  };
  void use(const node::RoutingTable& table);
  void add_held(Write& write, const node::Command& command);
  void on_erased(int node, const node::StoredKey& key);
  void check_all(int node, const char* since);
  // How many of a key's replicas lack a write, and whether any has it. Replicas that are refilling their disk are
  // ignored.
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
  bool in_transition_ = false, has_seen_a_change_ = false;
  // Nodes that refilled a lost disk during a membership change, each with the epoch in which that change ends. In that
  // epoch such a node may have to fetch its data again, and answers no reads meanwhile
  // (node/reconfiguration/transfer.h). So once that epoch starts, the node does not count as a replica until it has
  // stored a routing table of that epoch or a later one.
  std::map<int, uint64_t> refetching_;
  uint64_t epoch_ = 0;
  node::Directory directory_;
  node::Layout layout_;
  std::vector<int> node_of_member_;               // index in `directory_` -> index of the simulated node, or -1
  std::unordered_map<std::string, Sent> copies_;  // keyed by storage key
  std::map<std::string, std::vector<Write>> acknowledged_;
  struct Pending {
    uint64_t number = 0;  // the write's sequence number in the node's journal, or 0 if no write is pending
    const char* what = "";
  };
  // For each node, a disk write that triggers check_all() once it is synced. The write stores either a new routing
  // table or the marker that the disk has been refilled.
  std::vector<Pending> pending_;
  node::EncodedRecord asked_;  // scratch space, reused to save allocations
};

}  // namespace harness::sim
