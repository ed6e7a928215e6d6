// Decides who may vote on routing tables (paxos.h). Paxos relies on voters remembering their promises, so votes belong
// to disks, not to nodes. A disk gets a random name when a node first starts on it, and the routing table names each
// member's voting disk. A node that comes back without its disk has no vote. It asks the others to agree on a table
// that names its new disk. Its old and its new disk therefore never vote in the same epoch.
//
// The first table of a new cluster names no disks. There a disk may vote if it is a founder: each other member has seen
// this disk while having no vote itself. That proves that nothing was agreed before this disk existed which a majority
// of disks still remembers. Heartbeats carry the evidence (Heartbeat::met). Members that an operator has declared dead
// (ADMIN REMOVE) are not waited for, so a node that dies before the cluster has formed can still be removed.
//
// If a majority of the disks is lost at once, agreed tables may be forgotten, and no further table can be agreed on.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "node/replica/replica.h"

namespace node {

class Voters {
 public:
  explicit Voters(Replica& replica) : replica_(replica) {}

  // load_disk() and load_founder() each load an item from storage, and return false if the item is malformed.
  bool load_disk(const std::string& bytes);
  bool load_founder(const std::string& bytes);
  void begin(Turn& turn);  // called once storage is loaded
  // Gives the disk a new name, under which the disk has no vote. Used when the disk turns out to be an old image.
  void take_another_disk(Turn& turn);

  const Actor& disk() const { return disk_; }
  // Whether the disk's name has been stored. Until then the name must not be announced, because after a crash the node
  // would pick a new name.
  bool name_is_stored() const { return replica_.journal.visible_through() >= named_by_; }
  bool votes() const;
  // Whether this node has no vote while other members do. Those members must then agree on a routing table that names
  // this node's disk.
  bool must_be_named() const;
  // Whether a proposal in epoch 1 should wait. A member that is not yet a founder when that epoch ends loses its vote.
  // So proposals wait until all members report that they vote, for at most ten seconds from the first call.
  bool awaits_founders(Instant now);

  // Records the members that an operator has declared dead by a command to this node.
  void give_up(Turn& turn, std::vector<std::string> names);
  void on_heartbeat(Turn& turn, NodeIndex from, const Heartbeat& heartbeat);
  void put_into(Heartbeat& heartbeat, NodeIndex to) const;

  static constexpr const char* kDiskKey = "disk";  // the key of the disk's name in Table::kState
  static constexpr const char* kFounderKey = "founder";

 private:
  struct Other {
    Actor disk;           // the peer's disk, as seen while this node had no vote; null: none
    bool met_us = false;  // the peer saw our disk before the peer had a vote
    bool votes = false;
    bool votes_without = false;  // the peer already had a vote before it saw our disk
  };
  bool is_given_up(NodeIndex node) const;
  void check_founder(Turn& turn);
  void name_disk(Turn& turn);

  Replica& replica_;
  Actor disk_;
  uint64_t named_by_ = 0;  // journal number of the write of the disk's name
  bool founder_ = false;
  uint64_t founded_by_ = 0;  // journal number of the write that made this node a founder
  std::optional<Instant> awaited_since_;
  std::map<std::string, Actor> loaded_;  // from storage: the peers' disks that this founder saw
  std::vector<Other> others_;            // indexed by node
  size_t met_us_ = 0;                    // how many peers have met_us set
  // Per node: the members that, according to that node, an operator has declared dead.
  std::map<NodeIndex, std::vector<std::string>> given_up_;
};

}  // namespace node
