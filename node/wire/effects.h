// The inputs and effects of the core. They are plain values, so they can be queued, logged and hashed.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "node/base/bytes.h"
#include "node/base/time.h"
#include "node/wire/greeting.h"

namespace node {

using Words = std::vector<std::string>;  // a RESP array of bulk strings
using Packet = std::string;              // an encoded message between nodes (wire/message.h)
using ClientId = uint64_t;               // a client's connection; never reused while the process lives

enum class Table {
  kRecords,
  kHints,
  kState,  // the node's own metadata, by name: routing table, Paxos votes, disk id
};
inline constexpr std::array kTables = {Table::kRecords, Table::kHints, Table::kState};
struct StoredItem {
  Table table = Table::kRecords;
  std::string key;  // opaque to storage, at most 511 bytes
  std::string value;
  bool damaged = false;  // a record or hint whose checksum is wrong. Only its key is used, to erase it
};

// ---- Inputs

// The core's first input, sent once. If `more` is set, the rest of the stored items follows in Stored inputs, before
// any other input. `incarnation` is 128 random bits, new at every start; the node uses these bits as its actor id and
// in its request ids.
struct Start {
  std::array<uint64_t, 2> incarnation{};
  std::vector<StoredItem> image;  // what storage holds
  // The node's listening addresses, as ip:port. Other nodes use the first. The second is optional, and serves clients
  // in another network.
  std::array<std::string, 2> addresses{};
  bool more = false;
  // Which fields of a Persist the core has to fill in. Each level includes those before it, and costs more copies.
  enum class Detail { kNumber, kItem, kChange };
  Detail detail = Detail::kChange;
};
struct Stored {
  std::vector<StoredItem> image;
  bool more = false;
};
// A connection was accepted. If the other end turns out to be a node rather than a client, a ClientGone input follows.
struct ClientCame {
  ClientId client = 0;
  std::string address;  // ip:port of the client's end; local_address is this node's end
  std::string local_address;
};
struct ClientRequest {
  ClientId client = 0;
  // The core copies this ticket into its Reply. The core may answer in any order; the runtime uses the tickets to
  // restore the order of the requests.
  uint64_t ticket = 0;
  Words words;         // not empty
  int listener = 0;    // the listening socket that the request came in on: an index into Start::addresses
  Instant arrived{0};  // when the request was read from its connection; 0 means just now
  // True if the runtime refused the previous request on this connection, so that the core never saw that request.
  bool after_refusal = false;
};
struct ClientGone {
  ClientId client = 0;
};
// Reports periodically how many client requests admission control has refused before they reached the core.
struct Refused {
  uint64_t requests = 0;
};
// A message from a peer: the packet that the peer's core emitted in a Send effect.
struct PeerMessage {
  Packet packet;
  Instant arrived{0};  // when the message was read from its connection; 0 means just now
  // Further packets that were read together with it, each written by Writer::string(). They share one step.
  std::string more = {};

  void each_packet(auto visit) const {
    visit(std::string_view(packet));
    for (Reader rest(more); rest.left() > 0;) visit(rest.string());
  }
};
// The outgoing connection to this peer broke, or was restored. Messages sent before the break may or may not have
// arrived; messages sent while the connection is down are lost. A break does not prove that the peer died: the network
// may be at fault. Until the first LinkChanged input, a peer counts as connected.
struct LinkChanged {
  std::string peer;
  bool up = false;
  std::string refusal = {};  // why the peer rejected this node, if it did (wire/greeting.h)
};
// Reports that all storage writes up to and including this sequence number are on disk.
struct Persisted {
  uint64_t through = 0;
};
// Storage has failed: no write with this sequence number or a later one will reach the disk. The core answers pending
// requests with -TIMEOUT, and halts.
struct PersistFailed {
  uint64_t from = 0;
  std::string reason;
};
// Tells the core that the time it requested with its last SetAlarm has come. An early or late alarm does no harm.
struct Alarm {};
using Input = std::variant<Start, Stored, ClientRequest, ClientGone, Refused, PeerMessage, LinkChanged, Persisted,
                           PersistFailed, Alarm, ClientCame>;

// ---- Effects, in order

struct Send {
  // The name of the receiving peer. If a node sends to its own name, the runtime queues the packet as a PeerMessage.
  std::string to;
  Packet packet;              // lost without notice if the peer cannot be reached
  bool is_heartbeat = false;  // it must not wait behind the other messages to that peer
};
// The change of reply mode that a client requested with CLIENT REPLY: none, ON, OFF or SKIP. The change already applies
// to the current reply.
enum class Answers { kAsBefore, kAll, kNone, kNotTheNext };
struct Reply {
  ClientId client = 0;
  uint64_t ticket = 0;
  std::string resp;    // encoded reply
  bool close = false;  // close the connection after this reply
  Answers answers = Answers::kAsBefore;
  size_t moved = 0;  // bytes of records that the request has read from replicas
};
// Why a node's data changes. Recorded in the change log.
struct Cause {
  enum class Kind : uint8_t {
    kOther,     // none of the causes below
    kWrite,     // a client's write, coordinated by this node; `peer` is the node that forwarded it, if any
    kCopy,      // a client's write that `peer` coordinates
    kHandoff,   // hinted handoff: a record is stored by its owner, or dropped by the node that delivered it
    kRepair,    // read repair
    kSync,      // anti-entropy
    kRefill,    // recovery after the loss of a disk
    kTransfer,  // a new owner of a slot fetches the slot's records from `peer`
    kReap,      // a tombstone is erased
  };
  Kind kind = Kind::kOther;
  std::string peer = {};  // the other node that took part, if one did
};
// Write an item to storage, or erase the item if there is no value. Persists are numbered consecutively. The runtime
// commits all Persists of one turn of its event loop as one batch.
struct Persist {
  uint64_t number = 0;
  Table table = Table::kRecords;
  std::string key;
  std::optional<std::string> value;
  // `cause` and `news` are for the change log (change_log.h); storage ignores them.
  Cause cause = {};
  std::string news = {};  // the delta that was merged into the record; empty if the whole value is new
};
// Tells the runtime to keep connections to exactly these nodes, given by name and address. If a node's name is not
// known yet, its address serves as the name. `known` holds the data for the connection handshake: how this node
// identifies itself, and which peers it accepts.
struct Links {
  std::vector<std::pair<std::string, std::string>> to;
  KnownPeers known = {};
};
// Deliver an Alarm input at this time. Replaces the previous alarm.
struct SetAlarm {
  Instant at{0};
};
// The process must end with this code (75: storage failed).
struct Halt {
  int code = 0;
  std::string reason;
};
// A line for the node's log. Lines emitted during start-up are appended to the "ready" line.
struct LogLine {
  std::string text;
};
using Effect = std::variant<Send, Reply, Persist, Links, SetAlarm, Halt, LogLine>;
using Effects = std::vector<Effect>;

// The context in which the core handles one input: the current time, and the effects produced so far.
struct Turn {
  Instant now{0};
  WallTime wall{0};
  Effects effects;
  Cause cause = {};  // the cause recorded for the next Persist

  int64_t wall_ms() const { return std::chrono::floor<std::chrono::milliseconds>(wall).count(); }
};

}  // namespace node
