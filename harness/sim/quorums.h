// Why an acknowledged write is not missed: W of the N owners of its key have it, and a quorum of R meets one of them.
// That must stay so while disks are lost and filled again, and while members come and go, whether anybody reads then or
// not. So here is a rule for the disks alone, in strict quorums and MODE lin (a sloppy one may find the write with a
// stand-in):
//
//   From its acknowledgement on, at most N-W of the owners lack a write. Those who know that they miss something, for
//   they are filling a lost disk, do not count; they answer no such read.
//
// What a read of MODE lin has shown is held to the same: it is on a majority.
//
// It is looked at when a write is acknowledged, and again for all of them whenever a table comes into force, or a node
// says that it is whole. A write that no owner has any more is given up: more disks were lost than W-1.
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
  void on_copy(const node::WriteRequest& write);  // is sent to somebody
  void on_persist(int node, const node::Persist& persist);
  void on_synced(int node, uint64_t through);
  void on_lost_disk();
  void on_old_disk(int node);  // the disk is an older image of itself
  void on_answer(int node, const node::Words& request, const std::string& reply);

 private:
  struct Write {
    node::StoredKey key;
    // Encoded; more than one if it may have been one of several: a client's operation is known by its name or value.
    std::vector<std::string> deltas;
    size_t needed = 0;  // W
  };
  void use(const node::RoutingTable& table);
  void add_held(Write& write, const node::Command& command);
  void on_erased(int node, const node::StoredKey& key);
  void check_all(int node, const char* since);
  // How many owners lack it, of those that say they are whole; and whether any has it.
  struct Spread {
    size_t lacking = 0;
    bool somewhere = false;
  };
  Spread spread(const node::StoredKey& key, const std::string& delta);
  bool stands(const Write& write);
  bool lost(const Write& write);
  bool is_whole(int node) const;
  uint64_t stored_epoch(int node) const;

  const Audit::DiskOf disk_of_;
  const Audit::Broke broke_;
  const std::vector<std::string> nodes_;
  std::set<int> outdated_;  // nodes whose disks do not know yet that they lack something
  std::set<int> ever_whole_;
  bool in_transition_ = false;
  // Nodes that began with another disk during a change, with the epoch that ends it. If that comes before they have
  // fetched all again, they answer no read of it (node/reconfiguration/transfer.h): they count from their next table
  // on.
  std::map<int, uint64_t> refetching_;
  uint64_t epoch_ = 0;
  node::Directory directory_;
  node::Layout layout_;
  std::vector<int> node_of_member_;                        // by number in the directory
  std::map<std::string, std::deque<std::string>> copies_;  // deltas that were sent lately, by key of storage
  std::map<std::string, std::vector<Write>> acknowledged_;
  struct Pending {
    uint64_t number = 0;  // in the journal; 0: nothing
    const char* what = "";
  };
  std::vector<Pending> pending_;  // by node: what is on its way to the disk, after which all is looked at
  node::EncodedRecord held_, asked_;
};

}  // namespace harness::sim
