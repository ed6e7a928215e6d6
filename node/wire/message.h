// The messages between nodes. Each is one-way, and travels as a packet of bytes: kind, request id, epoch, sender, body.
// Messages may be lost, duplicated, delayed and reordered, and every receiver tolerates that.
//
// The epoch is that of the sender's routing table, so any message reveals which of the two nodes has an outdated table.
//
// Each message is defined once, here: its name, its fields, and their order on the wire in `fields` (wire/fields.h). To
// add a message, add a struct and append it to Body.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "node/causality/record.h"
#include "node/options.h"
#include "node/ring/region.h"
#include "node/ring/routing_table.h"
#include "node/wire/effects.h"

namespace node {

// Identifies one request of one coordinator. It includes the coordinator's incarnation, which is new at every start, so
// ids are never reused after a restart.
struct RequestId {
  Actor incarnation;  // null if n is 0
  uint64_t n = 0;     // 0: background work that no client asked for
  friend bool operator==(const RequestId&, const RequestId&) = default;
};

// Says that the sender is alive, and which nodes it has recently heard from. `hears_you` lets both nodes detect a link
// that works in only one direction.
struct Heartbeat {
  static constexpr std::string_view kKind = "HEARTBEAT";
  bool hears_you = false;
  bool asks = false;  // the sender has not heard the receiver for a while, and wants a heartbeat back
  // One bit per member of the sender's routing table: member i is bit i % 8 of byte i / 8.
  std::string hears = {};
  // The sender has finished its work for the current membership change (reconfiguration/membership.h).
  bool done = false;
  // The remaining fields decide who may vote on membership changes (reconfiguration/voters.h).
  Actor disk = {};  // the id of the sender's disk
  // The receiver's disk id, as the sender saw it before the sender gained the right to vote on membership changes. Null
  // if the sender had not seen that id by then.
  Actor met = {};
  bool votes = false;  // the sender may vote
  // Members that an operator declared dead by sending ADMIN REMOVE to the sender.
  std::vector<std::string> given_up = {};
  bool stalled = false;  // the sender's storage takes no writes (membership/liveness.h)
  static void fields(auto& wire, auto& m) {
    wire.flags(m.hears_you, m.asks, m.stalled);
    wire(m.hears, m.done, m.disk, m.met, m.votes, m.given_up);
  }
};
// Records in messages are encoded (causality/record.h). A receiver decodes them only if it must.
//
// Asks the receiver to merge `delta` into its record. If `home` is set, the receiver instead keeps `delta` as a hint
// for the node named `home`. This is the most frequent message, so its fields are views, not copies: a decoded one is
// valid only as long as its packet.
struct WriteRequest {
  static constexpr std::string_view kKind = "WRITE";
  std::string_view key;
  std::string_view home;
  std::string_view delta;
  uint64_t left_ms = 0;  // time until the sender stops waiting for the answer; 0: no deadline
  static void fields(auto& wire, auto& m) { wire(m.key, m.home, m.delta, m.left_ms); }
};
struct WriteReply {  // acknowledges that the write is on the sender's disk
  static constexpr std::string_view kKind = "WRITTEN";
  bool refused = false;  // true if the sender declined to store the hint; the reply is then no acknowledgement
  static void fields(auto& wire, auto& m) { wire(m.refused); }
};
struct ReadRequest {
  static constexpr std::string_view kKind = "READ";
  std::string key;
  bool hints = false;           // a sloppy read: include hints kept for other nodes
  uint64_t left_ms = 0;         // time until the sender stops waiting for the answer; 0: no deadline
  bool without_values = false;  // the answer may leave out the bytes of values and items (Record::without_values)
  static void fields(auto& wire, auto& m) {
    wire(m.key, m.hints);
    wire.flagged(m.left_ms, m.without_values);
  }
};
struct ReadReply {
  static constexpr std::string_view kKind = "HOLDS";
  std::string record;  // empty: the sender holds nothing under the key
  static void fields(auto& wire, auto& m) { wire(m.record); }
};
// A record for the receiver to merge, sent by read repair or anti-entropy. It is not acknowledged.
struct Repair {
  static constexpr std::string_view kKind = "REPAIR";
  std::string key;
  std::string record;
  static void fields(auto& wire, auto& m) { wire(m.key, m.record); }
};
// Forwards a client's write to one of the key's replicas, which then coordinates the write. `words` is the command,
// with all options spelled out.
struct Forward {
  static constexpr std::string_view kKind = "FORWARD";
  bool meta = false;
  Words words;
  static void fields(auto& wire, auto& m) { wire(m.meta, m.words); }
};
struct ForwardReply {
  static constexpr std::string_view kKind = "ANSWER";
  std::string resp;
  static void fields(auto& wire, auto& m) { wire(m.resp); }
};
// Anti-entropy (antientropy/merkle_sync.h) descends a Merkle tree, and compares digests at each level: all hash slots,
// groups of slots, single slots, branches of large slots, and keys. Then it sends the records that differ. Keys are
// identified by their hashes.
struct SyncGroups {
  static constexpr std::string_view kKind = "SYNC.GROUPS";
  bool all = false;                             // if false, the digests leave out recently changed hash slots
  std::vector<uint64_t> digests;                // one per group, or a single digest of all groups
  std::vector<std::pair<Slot, uint64_t>> busy;  // recently changed hash slots with their digests, to compare singly
  static void fields(auto& wire, auto& m) { wire(m.all, m.digests, m.busy); }
};
struct SyncSlots {
  static constexpr std::string_view kKind = "SYNC.SLOTS";
  std::vector<std::pair<Slot, uint64_t>> digests;
  static void fields(auto& wire, auto& m) { wire(m.digests); }
};
struct SyncBranches {
  static constexpr std::string_view kKind = "SYNC.BRANCHES";
  struct Branch {
    Region region;
    std::array<uint64_t, 16> digests{};  // one digest per child of this Merkle tree node
    static void fields(auto& wire, auto& m) { wire(m.region, m.digests); }
  };
  std::vector<Branch> branches;
  static void fields(auto& wire, auto& m) { wire(m.branches); }
};
struct SyncLeaves {
  static constexpr std::string_view kKind = "SYNC.LEAVES";
  struct Leaf {
    Region region;
    std::vector<std::pair<uint64_t, uint64_t>> items;  // hash and digest of each key, sorted
    static void fields(auto& wire, auto& m) { wire(m.region, m.items); }
  };
  std::vector<Leaf> leaves;
  static void fields(auto& wire, auto& m) { wire(m.leaves); }
};
struct SyncWant {
  static constexpr std::string_view kKind = "SYNC.WANT";
  std::vector<std::pair<Slot, uint64_t>> hashes;
  static void fields(auto& wire, auto& m) { wire(m.hashes); }
};
// Holds the place in Body of a kind that no longer exists, so that the later kinds keep their numbers.
template <int kNumber>
struct Unused {
  static constexpr std::string_view kKind = {};
  static void fields(auto& /*wire*/, auto& /*m*/) {}
};
// Tombstones to be erased (antientropy/reaper.h), as storage keys and digests.
using Tombstones = std::vector<std::pair<std::string, uint64_t>>;
struct ReapAsk {
  static constexpr std::string_view kKind = "REAP.ASK";
  Tombstones tombstones;
  static void fields(auto& wire, auto& m) { wire(m.tombstones); }
};
struct ReapAgree {
  static constexpr std::string_view kKind = "REAP.AGREE";
  Tombstones tombstones;
  static void fields(auto& wire, auto& m) { wire(m.tombstones); }
};
struct Reap {
  static constexpr std::string_view kKind = "REAP";
  Tombstones tombstones;
  static void fields(auto& wire, auto& m) { wire(m.tombstones); }
};
// How busy a node is, and how much it keeps.
struct Load {
  uint64_t ops = 0;       // requests per second from its own clients
  uint64_t served = 0;    // requests per second from other nodes
  uint64_t delay_us = 0;  // how long incoming work waits before the node handles it
  uint64_t keys = 0;      // records, including tombstones
  uint64_t bytes = 0;
  friend bool operator==(const Load&, const Load&) = default;
  static void fields(auto& wire, auto& m) { wire(m.ops, m.served, m.delay_us, m.keys, m.bytes); }
};
// What a node publishes about itself (membership/profiles.h).
struct Profile {
  std::string name;
  uint64_t generation = 0;     // start time of the node's process, in ms by the node's own clock
  uint64_t version = 0;        // counts the changes within one generation
  uint64_t epoch = 0;          // the epoch of the node's routing table
  std::string second_address;  // ip:port for clients in another network, or empty
  Load load;
  friend bool operator==(const Profile&, const Profile&) = default;
  static void fields(auto& wire, auto& m) { wire(m.name, m.second_address, m.generation, m.version, m.epoch, m.load); }
};
struct Gossip {
  static constexpr std::string_view kKind = "GOSSIP";
  enum class Step : uint8_t {
    kAll,     // all profiles that the sender knows; the receiver answers with any newer ones
    kBetter,  // the answer to kAll: only the profiles that are newer
    kDigest,  // a digest of all profiles; the receiver answers with kAll if its own digest differs
  };
  Step step = Step::kAll;
  uint64_t digest = 0;
  std::vector<Profile> profiles;
  static void fields(auto& wire, auto& m) {
    wire.choice(m.step, Step::kDigest);
    m.step == Step::kDigest ? wire.hash(m.digest) : wire(m.profiles);
  }
};

// Announces the routing table that the nodes agreed on for an epoch.
struct NewTable {
  static constexpr std::string_view kKind = "TABLE";
  RoutingTable table;
  static void fields(auto& wire, auto& m) { wire(m.table); }
};
// The sender asks to become a member. If `replaces` is set, the sender takes the place of that dead member.
struct Join {
  static constexpr std::string_view kKind = "JOIN";
  std::string name;
  std::string address;
  std::string replaces;
  Actor disk;
  static void fields(auto& wire, auto& m) { wire(m.name, m.address, m.replaces, m.disk); }
};
// A Paxos ballot. The Paxos messages below choose the routing table for the epoch after the sender's current one
// (reconfiguration/paxos.h).
struct Ballot {
  uint64_t round = 0;  // 0: none
  Actor proposer;      // the proposer's incarnation
  void encode(Writer& w) const {
    w.u64(round);
    proposer.encode(w);
  }
  static Ballot decode(Reader& r) {
    const uint64_t round = r.u64();
    return {round, Actor::decode(r)};
  }
  friend bool operator==(const Ballot&, const Ballot&) = default;
  friend auto operator<=>(const Ballot&, const Ballot&) = default;
};
struct Prepare {
  static constexpr std::string_view kKind = "VOTE.PREPARE";
  Ballot ballot;
  static void fields(auto& wire, auto& m) { wire(m.ballot); }
};
struct Promise {
  static constexpr std::string_view kKind = "VOTE.PROMISE";
  Ballot ballot;       // the ballot of the Prepare being answered
  Ballot promised;     // the highest ballot promised; if it differs from `ballot`, this is a refusal
  Ballot accepted;     // the ballot that the sender last accepted, if any
  RoutingTable table;  // the table that the sender accepted in the ballot `accepted`
  static void fields(auto& wire, auto& m) { wire(m.ballot, m.promised, m.accepted, m.table); }
};
struct Accept {
  static constexpr std::string_view kKind = "VOTE.ACCEPT";
  Ballot ballot;
  RoutingTable table;
  static void fields(auto& wire, auto& m) { wire(m.ballot, m.table); }
};
struct Accepted {
  static constexpr std::string_view kKind = "VOTE.ACCEPTED";
  Ballot ballot;
  Ballot promised;  // the highest ballot promised; if it differs from `ballot`, this is a refusal
  static void fields(auto& wire, auto& m) { wire(m.ballot, m.promised); }
};
// Asks an owner for the records of some slots (antientropy/fetcher.h).
struct Fetch {
  static constexpr std::string_view kKind = "FETCH";
  uint64_t number = 0;  // identifies this request in the answer
  uint64_t bytes = 0;   // size limit for the answer
  std::string next;     // storage key at which to resume in the first slot; empty: at the slot's start
  std::vector<std::pair<Slot, uint64_t>> slots;  // the requested slots, each with the digest of the sender's own copy
  // Asks instead for the hints of all keys of which the sender is a home.
  bool hints = false;
  static void fields(auto& wire, auto& m) {
    wire(m.number, m.bytes, m.next, m.slots);
    wire.last_if_set(m.hints);
  }
};
struct Fetched {
  static constexpr std::string_view kKind = "FETCHED";
  uint64_t number = 0;
  uint64_t slots = 0;     // how many of the requested hash slots this page completes
  std::string next = {};  // storage key at which to resume in the first incomplete slot
  std::vector<std::pair<std::string, std::string>> records = {};  // pairs of a storage key and its record
  bool recovering = false;                                        // the sender may lack writes that it acknowledged
  static void fields(auto& wire, auto& m) {
    wire(m.number, m.slots, m.next, m.records);
    wire.last_if_set(m.recovering);
  }
};
// A node sends this if it holds records of hash slots that it does not own. The receiver is an owner of those slots.
// The message has one digest per slot, so that the owner can tell whether it has the same records
// (handoff/misplaced.h).
struct MisplacedHeld {
  static constexpr std::string_view kKind = "STRAYS";
  std::vector<std::pair<Slot, uint64_t>> slots;
  static void fields(auto& wire, auto& m) { wire(m.slots); }
};
struct MisplacedKnown {
  static constexpr std::string_view kKind = "STRAYS.KNOWN";
  std::vector<Slot> same;
  std::vector<SyncLeaves::Leaf> others;  // the sender's keys in the slots whose digests differ
  static void fields(auto& wire, auto& m) { wire(m.same, m.others); }
};

// A disk's age: a counter that grows as the disk is written. If a node restarts with a lower age than its peers
// remember, its disk was restored from an old backup (reconfiguration/introductions.h).
struct DiskAge {
  Actor disk;  // the disk's random id (reconfiguration/voters.h); null: unknown
  Actor life;  // the incarnation that wrote to the disk last
  uint64_t age = 0;
  friend bool operator==(const DiskAge&, const DiskAge&) = default;
  static void fields(auto& wire, auto& m) { wire(m.disk, m.life, m.age); }
};
// A node's description of itself, sent on first contact, after a change, and periodically.
struct Hello {
  static constexpr std::string_view kKind = "HELLO";
  DiskAge mine;
  // The age (see DiskAge) that the sender's disk had at start-up. 0 if the disk was empty, or has been given a new id.
  uint64_t found_age = 0;
  DiskAge yours;              // the receiver's disk, as the sender remembers it
  uint64_t forgotten_ms = 0;  // tombstones written up to this wall clock time may have been erased
  uint64_t digest = 0;        // digest of the sender's routing table
  std::string settings = {};  // the settings that produced the first routing table; sent only in epoch 1
  static void fields(auto& wire, auto& m) {
    wire(m.mine, m.found_age, m.yours, m.forgotten_ms);
    wire.hash(m.digest);
    wire(m.settings);
  }
};

// A message between students' plug-ins (plugin/part.h). A node without a plug-in ignores it.
struct PartMessage {
  static constexpr std::string_view kKind = "PART";
  std::string kind;
  std::string key;
  std::string state;
  std::vector<uint64_t> numbers;
  static void fields(auto& wire, auto& m) { wire(m.kind, m.key, m.state, m.numbers); }
};

using Body = std::variant<Heartbeat, WriteRequest, WriteReply, ReadRequest, ReadReply, Repair, Forward, ForwardReply,
                          SyncGroups, SyncSlots, SyncBranches, SyncLeaves, SyncWant, Unused<13>, Unused<14>, ReapAsk,
                          ReapAgree, Reap, Gossip, NewTable, Join, Prepare, Promise, Accept, Accepted, Fetch, Fetched,
                          MisplacedHeld, MisplacedKnown, Hello, PartMessage>;
struct Message {
  std::string from;
  RequestId id;  // the client's request that caused this message
  Body body;
  uint64_t epoch = 0;  // the epoch of the sender's routing table
};

Packet encode(std::string_view from, const RequestId& id, uint64_t epoch, const Body& body);
inline Packet encode(const Message& message) { return encode(message.from, message.id, message.epoch, message.body); }
bool decode(std::string_view packet, Message& message);
// The position of the packet's kind in Body, or kUnknownKind.
constexpr size_t kUnknownKind = std::variant_size_v<Body>;
size_t kind_number(std::string_view packet);
std::string_view kind_name(size_t number);
// kind_of, cause_of and key_of inspect a packet without decoding it. kind_of returns a name such as "WRITE", or empty
// for an unknown kind. cause_of returns the encoded request id.
std::string_view kind_of(std::string_view packet);
std::string_view cause_of(std::string_view packet);
std::string_view key_of(std::string_view packet);  // the key of a READ or WRITE; otherwise empty

}  // namespace node
