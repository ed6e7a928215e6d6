// What nodes tell each other about themselves besides being alive (Hello, wire/message.h), and what follows from it.
//
// Who runs which program? A node that says Hello understands what this program writes. What programs of commit db89b7f
// cannot read (tables with the name of the cluster) is written only once every member has said it.
//
// Were all started with the same settings? The first table is made from them, by each node for itself. Who has made
// another one than most others takes no requests of clients.
//
// Do others let it in? They judge by its first words (wire/greeting.h). A node whose name is taken, or that no cluster
// knows, takes no requests of clients, either.
//
// Is this disk the one that it was? Somebody may have put an old image of it back: a backup, a volume that was rolled
// back. It then lacks what this node has acknowledged since, and does not know how it has voted. So disks have an age,
// which grows with what is written to them and is told to all others, once it is on disk itself; these write it down. A
// disk that is younger at its start than others remember it is an old image. It gets another name, as a lost one does
// (reconfiguration/voters.h), and the node fills itself again (antientropy/recovery.h). What the image holds is
// welcome, except where deletions may have been forgotten since: see antientropy/old_image.h.
//
// The age grows with the first change, and then at most once a second. An image that is less than a second older than
// the disk may so pass for the disk.
#pragma once

#include <deque>
#include <map>
#include <string>
#include <vector>

#include "node/antientropy/old_image.h"
#include "node/reconfiguration/voters.h"
#include "node/replica/replica.h"

namespace node {

class Introductions {
 public:
  Introductions(Replica& replica, Voters& voters, OldImage& old_image)
      : replica_(replica), voters_(voters), old_image_(old_image) {}

  // From storage, an item of Table::kState whose key begins with Journal::kAside. Error: it cannot be read.
  bool load(const std::string& key, const std::string& value);
  void begin(Turn& turn);        // all that storage has is loaded
  void begin_epoch(Turn& turn);  // at the start too
  void tick(Turn& turn);         // at every heartbeat
  void settle(Turn& turn);       // after every step: something may have been written, or be on disk now

  void meet(Turn& turn, NodeIndex other);  // it was silent, or new, until now
  // Has it said Hello since this process started? Only then it may count on our disk: it might have remembered more of
  // it than is there. If not, it is greeted.
  bool met(Turn& turn, NodeIndex other);
  // May a node with the table of this epoch run a program that says no Hello? Not once the cluster has a name; and ours
  // may be an image from before that.
  bool may_never_greet(uint64_t epoch) const;
  void on_hello(Turn& turn, NodeIndex from, uint64_t epoch, const Hello& hello);

  void on_refusal(const std::string& why, Instant now);

  // Why this node must not serve clients, whatever it holds; empty: it may.
  std::string unfit(Instant now) const;
  // The disk that a member was last known to have; null: none.
  Actor disk_of(NodeIndex node) { return other(node).disk.disk; }
  // Members that have not said that they understand what this program writes, or were started with other settings.
  std::vector<std::string> not_at_one() const;

 private:
  static constexpr Instant kNever = -std::chrono::hours(1);
  struct Other {
    bool introduced = false;
    bool knows_us = false;  // it remembers this disk as it is now
    Instant told = kNever;
    DiskAge disk;  // as it was when it was oldest
    std::string settings;
    bool differs = false;  // the first table that it has made does
  };
  Other& other(NodeIndex node);
  void tell(Turn& turn, NodeIndex to);
  uint64_t found_age() const { return voters_.disk() == found_disk_ ? found_age_ : 0; }  // a renamed disk is a new one
  void grow(Turn& turn);
  void remember(Turn& turn, NodeIndex node, const DiskAge& disk);
  void compare(Turn& turn, NodeIndex from, uint64_t epoch, const Hello& hello);

  Replica& replica_;
  Voters& voters_;
  OldImage& old_image_;
  bool greeted_ = false;
  uint64_t found_age_ = 0;      // of our disk, when this process started; 0: it was empty
  Actor found_disk_ = {};       // its name then
  uint64_t age_ = 0;            // now, or soon
  uint64_t age_on_disk_ = 0;    // what may be told
  uint64_t being_written_ = 0;  // the number of `age_` in the journal; 0: it is on disk
  uint64_t changes_ = 0;        // of our data, when the age was last looked at
  Instant grown_{0};
  std::map<std::string, DiskAge> loaded_;  // of others, by name
  std::deque<Other> others_;               // by node; grows while one of them is in use
  uint64_t digest_ = 0;                    // of our table
  std::string alone_;                      // why this node's first table is not that of most others
  std::string refused_;                    // why others do not let this node in, …
  Instant refused_at_ = kNever;            // … as they said last
  bool name_taken_ = false;                // that is why; counts only while nobody listens to this node
  std::string settings_;                   // that the first table was made from; empty: it is another one
};

}  // namespace node
