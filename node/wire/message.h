// What nodes say to each other: one-way messages, each a packet of bytes (kind, cause, epoch, sender, body).
// Nothing is guaranteed of them: they may be lost, doubled, delayed and reordered, and every receiver copes.
//
// The epoch is that of the sender's routing table, so that whoever is behind is noticed by the first word that it
// says or hears.
//
// A message is described once, here: its name, its fields, and in `fields` the order in which they travel
// (wire/fields.h). A new one is a struct and the last place in Body.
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

// Names a request of one coordinator for ever: a request id of a former incarnation never matches one of this
// incarnation.
struct RequestId {
  Actor incarnation;  // null if n is 0
  uint64_t n = 0;     // 0: background work that no client asked for
  friend bool operator==(const RequestId&, const RequestId&) = default;
};

// I am alive; this is whom I hear. (A cut in one direction makes both ends silent to each other.)
struct Heartbeat {
  static constexpr std::string_view kKind = "HEARTBEAT";
  bool hears_you = false;
  bool asks = false;  // have not heard you for long: answer with one of these
  // A bit for each member of the sender's routing table, in its order: place / 8, 1 << place % 8.
  std::string hears = {};
  bool done = false;  // my part of the change that is under way is done (reconfiguration/membership.h)
  // Who may vote on changes (reconfiguration/voters.h).
  Actor disk = {};     // the sender's
  Actor met = {};      // the receiver's, as the sender knew it while it had no vote; null: it did not
  bool votes = false;  // the sender does
  std::vector<std::string> given_up = {};  // these are dead for good: a human said so to the sender
  static void fields(auto& wire, auto& m) {
    wire.flags(m.hears_you, m.asks);
    wire(m.hears, m.done, m.disk, m.met, m.votes, m.given_up);
  }
};
// Records travel encoded (causality/record.h); who needs to look inside decodes them.
//
// Merge this into what you hold. With `home`: keep it as a hint for that node.
struct WriteRequest {
  static constexpr std::string_view kKind = "WRITE";
  std::string key;
  std::string home;
  std::string delta;
  uint64_t left_ms = 0;  // the sender needs no answer after so long; 0: whenever
  static void fields(auto& wire, auto& m) { wire(m.key, m.home, m.delta, m.left_ms); }
};
struct WriteReply {  // it is on my disk
  static constexpr std::string_view kKind = "WRITTEN";
  bool refused = false;  // a hint over the limit: not kept, do not count me
  static void fields(auto& wire, auto& m) { wire(m.refused); }
};
struct ReadRequest {
  static constexpr std::string_view kKind = "READ";
  std::string key;
  bool hints = false;    // include what you keep for others (sloppy quorum)
  uint64_t left_ms = 0;  // as above
  static void fields(auto& wire, auto& m) { wire(m.key, m.hints, m.left_ms); }
};
struct ReadReply {
  static constexpr std::string_view kKind = "HOLDS";
  std::string record;  // empty: nothing
  static void fields(auto& wire, auto& m) { wire(m.record); }
};
// A replica showed older state than others: here is what they know. Not acknowledged.
struct Repair {
  static constexpr std::string_view kKind = "REPAIR";
  std::string key;
  std::string record;
  static void fields(auto& wire, auto& m) { wire(m.key, m.record); }
};
// A client's write, for a home to coordinate; options are spelt out in the words.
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
// Anti-entropy (antientropy/merkle_sync.h), level by level: digests of all slots, of groups of them, of slots, of
// branches of large slots, of keys, then records. Keys go by their hashes.
struct SyncGroups {
  static constexpr std::string_view kKind = "SYNC.GROUPS";
  bool all = false;                             // after a silence: slots that have just changed take part, too
  std::vector<uint64_t> digests;                // of groups; or one, of all groups together
  std::vector<std::pair<Slot, uint64_t>> busy;  // some of the slots that change all the time, whose turn it is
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
    std::array<uint64_t, 16> digests{};  // of its children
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
// A node fills itself again (antientropy/recovery.h).
struct SyncPull {
  static constexpr std::string_view kKind = "SYNC.PULL";
  std::string next;                                // storage key to begin at; empty: from the start
  Slot until = kSlots - 1;                         // the last slot that this is about
  std::vector<std::pair<Slot, uint64_t>> digests;  // of slots up to there, in order; the sender has nothing of others
  static void fields(auto& wire, auto& m) { wire(m.next, m.until, m.digests); }
};
struct SyncPage {
  static constexpr std::string_view kKind = "SYNC.PAGE";
  Actor incarnation;                                         // of the sender
  bool whole = false;                                        // it holds all that it ever acknowledged
  std::string asked;                                         // the `next` that this answers
  std::string next;                                          // where to go on; empty: that was all
  std::vector<std::pair<std::string, std::string>> records;  // key, record
  static void fields(auto& wire, auto& m) { wire(m.incarnation, m.whole, m.asked, m.next, m.records); }
};
// Tombstones that may end (antientropy/reaper.h): storage keys and digests.
using Tombs = std::vector<std::pair<std::string, uint64_t>>;
struct ReapAsk {
  static constexpr std::string_view kKind = "REAP.ASK";
  Tombs tombs;
  static void fields(auto& wire, auto& m) { wire(m.tombs); }
};
struct ReapAgree {
  static constexpr std::string_view kKind = "REAP.AGREE";
  Tombs tombs;
  static void fields(auto& wire, auto& m) { wire(m.tombs); }
};
struct Reap {
  static constexpr std::string_view kKind = "REAP";
  Tombs tombs;
  static void fields(auto& wire, auto& m) { wire(m.tombs); }
};
// How busy a node is, and how much it keeps.
struct Load {
  uint64_t ops = 0;       // requests of its own clients, a second
  uint64_t served = 0;    // requests of other nodes, a second
  uint64_t delay_us = 0;  // how long what comes in waits until it is looked at
  uint64_t keys = 0;      // records, deleted ones included until they are forgotten
  uint64_t bytes = 0;
  friend bool operator==(const Load&, const Load&) = default;
  static void fields(auto& wire, auto& m) { wire(m.ops, m.served, m.delay_us, m.keys, m.bytes); }
};
// What a node tells about itself (membership/profiles.h).
struct Profile {
  std::string name;
  uint64_t generation = 0;  // of its process: when it started, by its own clock, in ms
  uint64_t version = 0;     // counts the changes since then
  uint64_t epoch = 0;       // of the routing table that it uses
  std::string second_door;  // ip:port where clients of another network find it; or empty
  Load load;
  friend bool operator==(const Profile&, const Profile&) = default;
  static void fields(auto& wire, auto& m) { wire(m.name, m.second_door, m.generation, m.version, m.epoch, m.load); }
};
struct Gossip {
  static constexpr std::string_view kKind = "GOSSIP";
  enum class Step : uint8_t {
    kAll,     // what I know of everybody: tell me what you know better
    kBetter,  // what I know better, in answer to that
    kDigest,  // of what I know: tell me all if you know anything else
  };
  Step step = Step::kAll;
  uint64_t digest = 0;
  std::vector<Profile> profiles;
  static void fields(auto& wire, auto& m) {
    wire.choice(m.step, Step::kDigest);
    m.step == Step::kDigest ? wire.hash(m.digest) : wire(m.profiles);
  }
};

// The routing table that was agreed on for its epoch.
struct NewTable {
  static constexpr std::string_view kKind = "TABLE";
  RoutingTable table;
  static void fields(auto& wire, auto& m) { wire(m.table); }
};
// From a node that is no member yet, and wants to be one. `replaces`: in place of this dead member.
struct Join {
  static constexpr std::string_view kKind = "JOIN";
  std::string name;
  std::string address;
  std::string replaces;
  Actor disk;
  static void fields(auto& wire, auto& m) { wire(m.name, m.address, m.replaces, m.disk); }
};
// Agreement on the table of the epoch after the sender's (reconfiguration/paxos.h).
struct Ballot {
  uint64_t round = 0;  // 0: none
  Actor proposer;      // its incarnation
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
  Ballot ballot;       // the Prepare's
  Ballot promised;     // the highest; if it is not the Prepare's, this is a refusal
  Ballot accepted;     // none, or that of …
  RoutingTable table;  // … the table accepted so far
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
  Ballot promised;  // the highest; if it is not the Accept's, this is a refusal
  static void fields(auto& wire, auto& m) { wire(m.ballot, m.promised); }
};
// A new owner asks an owner for what that holds of slots (reconfiguration/transfer.h).
struct Fetch {
  static constexpr std::string_view kKind = "FETCH";
  uint64_t number = 0;                           // of the question
  uint64_t bytes = 0;                            // that the answer should have at most
  std::string next;                              // where to go on in the first slot; empty: at its beginning
  std::vector<std::pair<Slot, uint64_t>> slots;  // with the digest of what the asker holds
  static void fields(auto& wire, auto& m) { wire(m.number, m.bytes, m.next, m.slots); }
};
struct Fetched {
  static constexpr std::string_view kKind = "FETCHED";
  uint64_t number = 0;
  uint64_t slots = 0;  // so many of those asked for are complete with this page
  std::string next;    // of the next one: complete up to this storage key, exclusive
  std::vector<std::pair<std::string, std::string>> records;  // by storage key
  static void fields(auto& wire, auto& m) { wire(m.number, m.slots, m.next, m.records); }
};
// A node that is no home of these slots has data in them all the same (reconfiguration/misplaced.h): do you hold the
// same?
struct MisplacedHeld {
  static constexpr std::string_view kKind = "STRAYS";
  std::vector<std::pair<Slot, uint64_t>> slots;
  static void fields(auto& wire, auto& m) { wire(m.slots); }
};
struct MisplacedKnown {
  static constexpr std::string_view kKind = "STRAYS.KNOWN";
  std::vector<Slot> same;
  std::vector<SyncLeaves::Leaf> others;  // what the answerer holds of them
  static void fields(auto& wire, auto& m) { wire(m.same, m.others); }
};

// How far a disk had got when it told so. A disk grows older with what is written to it; one that comes back younger
// than others remember it is an old image of itself (reconfiguration/introductions.h).
struct DiskAge {
  Actor disk;  // its name, see reconfiguration/voters.h; null: not known
  Actor life;  // of the process that wrote to it last
  uint64_t age = 0;
  friend bool operator==(const DiskAge&, const DiskAge&) = default;
  static void fields(auto& wire, auto& m) { wire(m.disk, m.life, m.age); }
};
// What a node tells each other one about itself when they meet, when it changes, and now and then. Programs of commit
// db89b7f overhear it. Who says it understands all that this program writes.
struct Hello {
  static constexpr std::string_view kKind = "HELLO";
  DiskAge mine;
  uint64_t found_age = 0;     // of the sender's disk when its process started; 0: empty, or renamed since
  DiskAge yours;              // as the sender remembers it
  uint64_t forgotten_ms = 0;  // deletions up to this time, by the wall clock, may have been forgotten
  uint64_t digest = 0;        // of the sender's routing table
  std::string settings = {};  // that it was made from; of the first one only
  static void fields(auto& wire, auto& m) {
    wire(m.mine, m.found_age, m.yours, m.forgotten_ms);
    wire.hash(m.digest);
    wire(m.settings);
  }
};

// Between parts that somebody else has written (mend/part.h). Nodes without one overhear it.
struct PartMessage {
  static constexpr std::string_view kKind = "PART";
  std::string kind;
  std::string key;
  std::string state;
  std::vector<uint64_t> numbers;
  static void fields(auto& wire, auto& m) { wire(m.kind, m.key, m.state, m.numbers); }
};

using Body = std::variant<Heartbeat, WriteRequest, WriteReply, ReadRequest, ReadReply, Repair, Forward, ForwardReply,
                          SyncGroups, SyncSlots, SyncBranches, SyncLeaves, SyncWant, SyncPull, SyncPage, ReapAsk,
                          ReapAgree, Reap, Gossip, NewTable, Join, Prepare, Promise, Accept, Accepted, Fetch, Fetched,
                          MisplacedHeld, MisplacedKnown, Hello, PartMessage>;
struct Message {
  std::string from;
  RequestId id;  // the client's request that caused it
  Body body;
  uint64_t epoch = 0;  // of the sender's routing table
};

Packet encode(std::string_view from, const RequestId& id, uint64_t epoch, const Body& body);
inline Packet encode(const Message& message) { return encode(message.from, message.id, message.epoch, message.body); }
bool decode(std::string_view packet, Message& message);
// Of a packet, without decoding it: "WRITE", or empty if there is no such kind; and the bytes of its id.
std::string_view kind_of(std::string_view packet);
std::string_view cause_of(std::string_view packet);
std::string_view key_of(std::string_view packet);  // of a READ or WRITE; else empty

}  // namespace node
