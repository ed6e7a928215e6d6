// The state that all parts of a node share: its records, the hints that it keeps for others, its identity, the routing
// table and the failure detector.
#pragma once

#include <array>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "node/base/histogram.h"
#include "node/base/timers.h"
#include "node/membership/liveness.h"
#include "node/membership/load_meter.h"
#include "node/membership/profiles.h"
#include "node/options.h"
#include "node/replica/background.h"
#include "node/replica/journal.h"
#include "node/replica/read_guard.h"
#include "node/replica/table.h"
#include "node/ring/layout.h"
#include "node/testing/hooks.h"
#include "node/wire/command.h"
#include "node/wire/message.h"

namespace node {

struct CommandStats {
  uint64_t failed = 0;     // requests that were answered with an error
  Histogram microseconds;  // latency from request to reply, including failed requests
};

struct Counters {  // since the start of the process, for DEBUG STATS and INFO
  Instant since{0};
  std::map<std::string_view, CommandStats> commands;  // requests of this node's own clients, by command name
  uint64_t reads = 0;
  uint64_t writes = 0;
  uint64_t forwards = 0;
  uint64_t timeouts = 0;
  uint64_t unavailable = 0;
  uint64_t busy = 0;           // requests that were refused because of overload
  uint64_t expired = 0;        // requests from peers that were dropped because their deadline had passed
  uint64_t many_siblings = 0;  // writes that left a key with at least Options::kManySiblings siblings
  uint64_t repairs = 0;        // records sent by read repair
  uint64_t exchanges = 0;      // anti-entropy rounds begun
  uint64_t synced = 0;         // records sent by anti-entropy
  uint64_t reaped = 0;         // tombstones erased
  uint64_t hints_kept = 0;
  uint64_t hints_delivered = 0;
  uint64_t messages_sent = 0;
  uint64_t message_bytes_sent = 0;
  uint64_t fetched = 0;  // records fetched for newly owned slots, or to refill the disk
  uint64_t damaged = 0;  // stored records and hints that were discarded at the start
};

// Up to `most` storage keys of the table.
std::vector<std::string> keys_of(const RecordTable& table, size_t most);

class Replica {
 public:
  Replica(const Options& options, Actor incarnation, Instant now);

  const Options& options() const { return options_; }
  const Directory& nodes() const { return nodes_; }
  NodeIndex self() const { return self_; }
  const std::string& name(NodeIndex node) const { return nodes_.name(node); }
  const Actor& incarnation() const { return incarnation_; }
  // The incarnation in the ids of this node's requests. It tells their answers from late ones to an earlier process.
  const Actor& request_incarnation() const { return request_incarnation_; }

  // ---- Who keeps a key
  const RoutingTable& table() const { return table_; }
  std::string table_digest() const;  // in hex
  const Layout& layout() const { return layout_; }
  // Persists a newly agreed routing table. Once the table is on disk, the journal returns an Install action for the
  // table (journal.h).
  void adopt(Turn& turn, RoutingTable table);
  // Switches to a routing table that is on disk. The table's epoch must be higher than the current epoch.
  void install(RoutingTable table);
  // Sets the routing table at start-up, from the settings or from storage. The table may have any epoch.
  void set_table(RoutingTable table);
  // Whether the cluster is still as this node founded it alone: nobody has joined, and at most its name was chosen.
  bool is_lone_founder() const { return table_.members.size() == 1 && table_.epoch <= kEpochOfNaming; }
  static constexpr uint64_t kEpochOfNaming = 2;
  bool member() const;   // this node is a member, or is joining
  bool leaving() const;  // this node is leaving or has left, so it takes no more hints
  bool lost(NodeIndex node) const { return lost_.count(node) > 0; }  // the node is dead and being removed
  bool awaits_table() const { return adopted_ > table_.epoch; }      // a newer table is being written to disk
  // Whether `node` is still a member after the current change.
  bool stays(NodeIndex node) const { return staying_.count(node) > 0; }
  const std::vector<NodeIndex>& others() const { return others_; }  // all other members, also joining and leaving ones
  // The nodes to contact for joining, given with --join.
  const std::vector<NodeIndex>& contacts() const { return contacts_; }
  size_t replicas() const { return replicas_; }  // N, or fewer if there are fewer members
  const Placement& placement(const std::string& key) const { return layout_.at(slot_of(key)); }
  bool is_home(Slot slot, NodeIndex node) const { return layout_.at(slot).is_home(node); }
  std::vector<NodeIndex> remaining_homes(Slot slot) const;  // those that stay members
  // The slots that have records here although this node is not one of their homes (handoff/misplaced.h).
  std::vector<Slot> misplaced_slots() const;
  bool up(NodeIndex node, Instant now) const { return liveness.up(node, now); }
  bool can_store(NodeIndex node, Instant now) const { return up(node, now) && !liveness.stalled(node); }
  bool stalled() const { return liveness.stalled(self_); }
  void watch_storage(Turn& turn);  // decides at every heartbeat whether this node is stalled
  // Whether a write has been waiting for the disk for half of the request timeout. That begins a stall.
  bool is_storage_overdue() const { return watched_.waited >= options_.request_timeout / 2; }
  // The queueing delay that `node` reports by gossip, in units of 10 ms. The unit is coarse so that small differences
  // do not affect routing. A stalled node has a longer delay than any other.
  uint64_t delay_of(NodeIndex node) const;

  // ---- Sending
  void send(Turn& turn, NodeIndex to, const RequestId& id, const Body& body);
  void send(Turn& turn, std::span<const NodeIndex> to, const RequestId& id, const Body& body);
  RequestId new_request() { return {request_incarnation_, ++last_request_}; }

  // ---- Records and hints. Each write returns the journal number that must be on disk before the write is
  // acknowledged.
  uint64_t merge(Turn& turn, const std::string& key, const Record& delta);
  // Merges an encoded record. Returns nullopt if `delta` is malformed.
  std::optional<uint64_t> merge(Turn& turn, const StoredKey& key, std::string_view delta) {
    return records.merge(turn, timers, key, delta);
  }
  uint64_t replace(Turn& turn, const std::string& key, const Record& record);
  // Merges an encoded record into the hint for `home`. Returns false if keeping the hint would break a limit on hints,
  // or if `delta` is malformed.
  bool keep_hint(Turn& turn, NodeIndex home, const StoredKey& key, std::string_view delta, uint64_t& number);
  void drop_hint(Turn& turn, const std::string& hint_key) { hints.erase(turn, timers, hint_key); }
  // Stores a copy for `home` of data that this node is about to drop: as a hint, unless it is that home itself.
  void pass_on(Turn& turn, NodeIndex home, const StoredKey& key, std::string_view record);
  void forget(Turn& turn, size_t most);  // drops up to `most` records, and as many hints
  // Whether this node holds a hint for the key, for any replica.
  bool keeps_hint_of(const std::string& storage_key) const;
  // Erases a tombstone. First saves the highest dot that this incarnation wrote to the key, so that the dot is never
  // reused.
  void reap(Turn& turn, const std::string& storage_key);
  // Erases a record without leaving a tombstone. If this incarnation has written to the record, calls `before_drop`
  // first. That callback lets the coordinator save its highest dot and counter totals for the key.
  void drop(Turn& turn, const std::string& storage_key);
  std::function<void(const std::string& key, const Record& record)> before_drop;
  // Called just before a new routing table is persisted. The callback's own writes reach the disk no later than the
  // table.
  std::function<void(Turn& turn, const RoutingTable& table)> before_adopt;
  uint64_t reaped_dots() const { return reaped_dots_; }
  // Returns the encoded record with which this node answers a read: the state on disk, merged with the key's hints if
  // the read is sloppy. The caller must first check with `guard` that the read may be answered.
  std::string shown(const StoredKey& key, const ReadRequest& read) const;
  // Returns the state on which this node bases this write of the key, including changes that are not on disk yet.
  Record building_on(const StoredKey& key, const Command& write) const;
  // Makes the writes that reached the disk visible, and returns the actions that waited for those writes. Call this
  // function repeatedly until the result is empty.
  const std::vector<Continuation>& settle(Turn& turn);

  static constexpr const char* kTableKey = "table";  // the key of the routing table in Table::kState

  static std::string hint_key(const std::string& home, const std::string& storage_key);
  static std::string hint_prefix(const std::string& home);
  static std::string storage_key_of_hint(const std::string& hint_key);
  NodeIndex home_of_hint(const std::string& hint_key) const;  // the node that the hint is for; kNobody if unknown

  Timers timers;
  const ReplicaHooks hooks;
  Liveness liveness;
  LoadMeter meter;
  Profiles profiles;
  Journal journal;
  RecordTable records;
  RecordTable hints;
  Counters counters;
  Background background;
  ReadGuard guard;
  // The earliest time at which this node may fetch lost data from other replicas. A write that this node acknowledged
  // before losing its data may still be on its way to those replicas, and an earlier fetch could miss it. Set when the
  // node starts with an empty disk, or begins a recovery.
  Instant former_life_over{0};
  // A write that began under an earlier routing table has left a hint for a former member (handoff/handoff.h).
  bool has_stray_hint = false;
  // The garbage collection horizon, as wall clock time in ms. Tombstones created up to this time may have been erased
  // on all members (antientropy/reaper.h). A copy of a record from before this time could therefore resurrect a deleted
  // key.
  uint64_t forgotten_ms = 0;
  void forget_until(Turn& turn, uint64_t time_ms);
  static constexpr const char* kForgottenKey = "~forgotten";  // the key of forgotten_ms in Table::kState

 private:
  Options options_;
  Directory nodes_;
  NodeIndex self_;
  std::vector<NodeIndex> contacts_;
  RoutingTable table_;
  const Member* me_ = nullptr;  // this node's entry in table_, or null
  uint64_t adopted_ = 0;        // epoch of the newest table that was handed to the journal
  Layout layout_;
  std::vector<NodeIndex> others_;
  std::set<NodeIndex> lost_;
  std::set<NodeIndex> staying_;
  size_t replicas_ = 0;
  Actor incarnation_;
  Actor request_incarnation_;
  uint64_t last_request_ = 0;
  uint64_t reaped_dots_ = 0;
  std::vector<Continuation> due_;  // settle()'s result, kept to avoid allocations
  struct {
    uint64_t write = 0;  // journal number
    Duration waited{0};
    int quick_in_a_row = 0;  // of the writes before it, during a stall
  } watched_;
  static constexpr const char* kProbeKey = "~probe";  // in Table::kState: written only to time the disk
};

}  // namespace node
