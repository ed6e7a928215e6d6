// The Hello exchange (wire/message.h), which answers three questions about this node and its peers.
//
// Were all members started with the same settings? Each node derives the first routing table from its own settings. A
// node whose table differs from most others refuses clients' requests.
//
// Do the peers accept this node (wire/greeting.h)? A node whose name is taken, or that is not a member, also refuses
// clients' requests.
//
// Was this disk replaced by an old image, such as a backup? The node would then lack writes that it acknowledged, and
// would have forgotten its votes. To detect this, each disk has an age, a counter that grows as the disk is written.
// The node announces each age once it is on disk, and the peers store it. A disk that starts with a lower age than a
// peer remembers is an old image. It gets a new name, like a lost disk (reconfiguration/voters.h), and the node
// recovers (transfer.h, old_image.h).
//
// The age grows at most once per second, so an image that is less than a second old may go undetected.
#pragma once

#include <deque>
#include <map>
#include <string>
#include <vector>

#include "node/reconfiguration/old_image.h"
#include "node/reconfiguration/voters.h"
#include "node/replica/replica.h"

namespace node {

class Introductions {
 public:
  Introductions(Replica& replica, Voters& voters, OldImage& old_image)
      : replica_(replica), voters_(voters), old_image_(old_image) {}

  // Loads an item of Table::kState whose key begins with Journal::kBookkeeping. Returns false if it is malformed.
  bool load(const std::string& key, const std::string& value);
  void begin(Turn& turn);        // called once storage is loaded
  void begin_epoch(Turn& turn);  // also called at start-up
  void tick(Turn& turn);         // at every heartbeat
  void settle(Turn& turn);       // called after every step, to advance and announce the disk's age

  void meet(Turn& turn, NodeIndex other);  // sends a Hello to a peer that is new or was silent
  // Returns true if the peer has sent a Hello since this process started. Otherwise sends the peer a Hello and returns
  // false. Send the peer no data from our disk while the result is false, because the peer's Hello may reveal that our
  // disk was rolled back.
  bool met(Turn& turn, NodeIndex other);
  void on_hello(Turn& turn, NodeIndex from, uint64_t epoch, const Hello& hello);

  void on_refusal(const std::string& why, Instant now);
  void refuse_clients(Turn& turn, std::string why);  // until the next epoch

  // Why this node must refuse clients' requests, or an empty string if it may serve them.
  std::string why_not_serving(Instant now) const;
  // Returns the ID of the member's last known disk, or null.
  Actor disk_of(NodeIndex node) { return other(node).disk.disk; }
  // The members that have not sent a Hello yet, or whose routing table differs from ours.
  std::vector<std::string> members_not_ready() const;

 private:
  static constexpr Instant kNever = -std::chrono::hours(1);
  struct Other {
    bool introduced = false;
    bool knows_us = false;  // the peer has stored our disk's current age counter
    Instant told = kNever;
    DiskAge disk;  // the peer's disk ID and the highest age counter that we have seen for it
    std::string settings;
    bool differs = false;  // the peer's routing table differs from ours in the same epoch
  };
  Other& other(NodeIndex node);
  void tell(Turn& turn, NodeIndex to);
  // Returns the age counter that our disk had at start-up. Returns 0 if the disk has been given a new ID since then.
  uint64_t found_age() const { return voters_.disk() == found_disk_ ? found_age_ : 0; }
  void grow(Turn& turn);
  void remember(Turn& turn, NodeIndex node, const DiskAge& disk);
  void compare(Turn& turn, NodeIndex from, uint64_t epoch, const Hello& hello);

  Replica& replica_;
  Voters& voters_;
  OldImage& old_image_;
  bool greeted_ = false;
  uint64_t found_age_ = 0;      // our disk's age counter at start-up; 0: the disk was empty
  Actor found_disk_ = {};       // our disk's ID at start-up
  uint64_t age_ = 0;            // our disk's current age counter, which may not be stored yet
  uint64_t age_on_disk_ = 0;    // the latest age counter that is on disk; only this one may be sent to peers
  uint64_t being_written_ = 0;  // journal number of the pending write of age_; 0: no write is pending
  uint64_t changes_ = 0;        // the value of Journal::changes() when age_ was last incremented
  Instant grown_{0};
  std::map<std::string, DiskAge> loaded_;  // the age counters of the peers' disks, from storage, by node name
  std::deque<Other> others_;               // indexed by node; a deque, so that references survive growth
  uint64_t digest_ = 0;                    // digest of our routing table
  std::string alone_;            // why this node must not serve, such as how its settings differ from most members'
  std::string refused_;          // why a peer last rejected this node's greeting
  Instant refused_at_ = kNever;  // when a peer last rejected our greeting
  // Whether a peer last rejected this node because another node uses the same name. Such a rejection is ignored while
  // any peer is up.
  bool name_taken_ = false;
  std::string settings_;  // in epoch 1: the settings from which the table was derived
};

}  // namespace node
