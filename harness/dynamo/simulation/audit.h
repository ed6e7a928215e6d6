// Checks invariants between the nodes that must hold at every moment. The simulator sees every message and every disk,
// so it notices a violation at once. A client would notice only with lucky timing.
//
//   On disk first         a node acknowledges a write, a Paxos promise or a vote only after it is on the node's disk
//   Unique names          a node never gives two updates the same identifier (dot, counter version or tag)
//   One table per epoch   nodes never store two different routing tables for the same epoch
//   Down after silence    a node that has just started has had no time to learn that a home is down
//   Sent once             a node does not repeat hints or fetched records that still wait for a slow link
#pragma once

#include <array>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "harness/simulation/world/disk.h"
#include "node/causality/encoded_record.h"
#include "node/wire/message.h"

namespace harness::sim {

class Audit {
 public:
  using DiskOf = std::function<const Disk&(int node)>;
  using Broke = std::function<void(int node, const std::string& rule)>;

  Audit(DiskOf disk_of, Broke broke, std::vector<std::string> nodes)
      : disk_of_(std::move(disk_of)), broke_(std::move(broke)), nodes_(std::move(nodes)), copies_(nodes_.size()) {}

  // A write that one node has sent to another.
  struct Copy {
    uint64_t request = 0;  // a hash of the request's id
    std::string key;       // the storage key
    std::string delta;     // the encoded record
  };

  // Checks a message. If it replicates a write to one of the key's replicas, returns that write, which is valid until
  // the next call. Otherwise returns null.
  const Copy* on_send(int from, int to, const node::Packet& packet);
  // Called before the write is durable. `value_hash` is a hash of its value.
  void on_persist(int node, const node::Persist& persist, uint64_t value_hash);
  void on_lost_disk();
  void on_early_answer(int node, const std::string& reply);  // the node has run for less than two heartbeats

  // The records that a message moves in the background.
  struct Batch {
    uint64_t payload = 0;   // their hash; 0: it moves none
    size_t max_copies = 0;  // how many such messages may wait for one link
  };
  static Batch batch_in(const node::Packet& packet);

 private:
  struct Table {
    uint64_t hash = 0;
    size_t members = 0;
  };
  void on_copy_kept(int node, std::string_view request);
  void on_vote(int node, const node::Message& message);
  void on_record(int node, std::string_view storage_key, const std::string& bytes, uint64_t hash);
  void on_table(int node, const std::string& bytes);
  bool has_on_disk(int node, const Copy& copy);
  void check_unique(int node, uint64_t name, uint64_t content, const char* what);

  const DiskOf disk_of_;
  const Broke broke_;
  const std::vector<std::string> nodes_;
  std::vector<std::deque<Copy>> copies_;  // for each node, the latest writes that were sent to it, oldest first
  // Hashes of recently checked records, each at the index hash % size. Replicas often write identical bytes.
  std::array<uint64_t, 256> checked_{};
  std::unordered_map<uint64_t, uint64_t> contents_;  // hash of an update's id -> hash of its content
  std::map<uint64_t, Table> tables_;                 // the routing table of each epoch
  std::set<int> outside_;                            // nodes that have left or have not yet joined
  std::unordered_map<uint64_t, uint64_t> promised_;  // hash of ballot and node -> the epoch of that Paxos promise
  node::EncodedRecord encoded_;                      // scratch space, reused to save allocations
};

}  // namespace harness::sim
