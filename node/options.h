// The settings of one node. The runtime fills them from the command line (see settings/settings.h); the core only reads
// them.
#pragma once

#include <cstddef>
#include <cstdint>
#include <expected>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "node/base/time.h"
#include "node/testing/bugs.h"

namespace plugin {
struct Plug;
}

namespace node {

// How concurrent versions of a cart are combined into one. The Dynamo paper calls this semantic reconciliation.
enum class Merge {
  kObservedRemove,  // additions and removals both survive; a concurrent addition wins
  kUnion,           // Dynamo's own cart: additions survive, removed items can come back
  kLastWriteWins,   // the version with the latest wall clock survives; the others' additions are lost
};
std::string_view name_of(Merge merge);

// Who counts towards R and W.
enum class Mode {
  kStrict,  // only the key's N replicas
  kSloppy,  // the first N reachable nodes; one that stands in for a replica keeps a hint for that replica
  kLin,     // a majority of the key's replicas, whatever R and W are: GET, SET and DEL are linearizable
};
std::string_view name_of(Mode mode);

// How the ring of slots is divided among the members.
struct RingKind {
  enum class Cut {
    kTokens,  // the ring is cut at random points; a member with the default weight gets `count` of them
    kEqual,   // the ring is cut into `count` equal partitions
  };
  Cut cut = Cut::kTokens;
  int count = 64;  // a larger count gives better balance and a longer routing table

  static constexpr int kPartitions = 256;  // the default count for kEqual
  std::string to_string() const;           // "tokens:64"
  // Parses "tokens:64", or "tokens" alone with the default count. The error describes the expected form.
  static std::expected<RingKind, std::string> parse(std::string_view text);
  friend bool operator==(const RingKind&, const RingKind&) = default;
};

// Batch sizes that operators cannot configure. Tests shrink them to exercise rarely run code.
struct Limits {
  size_t leaf_items = 64;           // a Merkle tree leaf with more items splits
  size_t sync_branches = 1024;      // Merkle tree branches per anti-entropy message
  size_t sync_items = 32'768;       // keys per anti-entropy message
  size_t sync_bytes = 4u << 20;     // bytes of records sent in answer to one anti-entropy message
  size_t batch_bytes = 256u << 10;  // bytes of records in flight to one peer (replica/window.h)
  size_t reaped_at_once = 1024;     // tombstones per round of garbage collection
};

struct Peer {
  std::string name;     // 1–15 characters of A-Za-z0-9_-
  std::string address;  // ip:port
  int weight = 100;     // the peer's share of the slots, in percent of the default share
};

// Settings for sockets and storage, which the runtime uses. The core only reports them in CONFIG GET.
struct Process {
  std::string listen = "127.0.0.1:7000";
  int listen_fd = -1;  // an inherited listening socket to serve as well; -1: none
  size_t max_clients = 10'000;
  std::string storage = "lmdb";  // "memory", "lmdb", or the URL of a Redis
  std::string data;              // the directory of LMDB
  bool allow_unsynced = false;   // accept a Redis that answers before it has synced
  std::string config;            // path of the --config file
  std::string change_log;        // path of the change log (change_log.h); empty: none
};

// The cluster-wide settings that the operator gave this node explicitly. 0 or nullopt means not given.
struct Asked {
  int replicas = 0;
  int read_quorum = 0;
  int write_quorum = 0;
  std::optional<RingKind> ring;
};

struct Options {
  std::string name = "n1";
  std::vector<Peer> peers;  // every member, this node included; empty: this node alone, unless it joins
  // Settings for joining a running cluster: the members' addresses to try, this node's own address, and the name of a
  // dead member to replace, if any. A joining node uses the cluster's N, R, W and ring instead of its own options.
  std::vector<std::string> join;
  std::string address;
  std::string replaces;
  RingKind ring;
  int replicas = 3;      // N: how many replicas each key has
  int read_quorum = 2;   // R: how many answers a read waits for
  int write_quorum = 2;  // W: how many acknowledgements a write waits for
  // The N, R, W and ring that the operator set explicitly. The values in the cluster's routing table take precedence.
  // The exception is an explicit R or W that is higher than the cluster's: this node uses it for the requests that it
  // coordinates.
  Asked asked;
  Mode mode = Mode::kSloppy;
  Merge merge = Merge::kObservedRemove;
  bool hints = true;
  bool anti_entropy = true;
  bool repair_first = true;  // read repair finishes before the read is answered

  // ---- For tests (testing/switches.h); in production they keep these defaults
  bool non_expanding = false;
  bool debug_commands = false;
  std::string debug_password;
  Bug bug = Bug::kNone;
  std::string plugin_file;             // path of a student's plug-in library (plugin/part.h); empty: none
  const plugin::Plug* plug = nullptr;  // the plug-in loaded from the path in `plugin_file`
  uint64_t rare_paths = 0;             // the seed that decides which rare paths become common; 0: none

  Limits limits;
  Process process;

  // How long a node whose routing table has N=1 lets its clients wait after a start, unless a member greets it sooner.
  // Its disk may be empty or old, and its cluster may have grown. The members then connect within this time.
  Duration await_members{0};
  // How long a coordinator works on a client's request before it answers -TIMEOUT.
  Duration request_timeout = std::chrono::milliseconds(1000);
  // Under sustained overload, a request that has been queued for longer than this gets -BUSY at once.
  Duration max_queue_delay = std::chrono::milliseconds(50);
  // The most client requests that may be open at a time, which bounds their memory. Further requests get -BUSY.
  size_t max_open_requests = 50'000;
  // How long a coordinator waits for a replica. After this time, a write sends a hint to a fallback node instead, and
  // read repair stops waiting.
  Duration hint_timeout = std::chrono::milliseconds(150);
  // Every heartbeat_interval a node sends heartbeats to at most heartbeat_fanout peers. A peer that is silent for
  // suspect_after counts as down. With more peers than the fanout, the node rotates through them, and suspect_after is
  // extended by the longer gap between heartbeats.
  Duration heartbeat_interval = std::chrono::milliseconds(100);
  size_t heartbeat_fanout = 8;
  Duration suspect_after = std::chrono::milliseconds(500);
  // How often a node gossips the members' profiles (membership/profiles.h) to a random peer.
  Duration gossip_interval = std::chrono::milliseconds(250);
  // How often a node compares digests with the next peer. With 5 nodes, every pair is compared in about 4 intervals.
  Duration anti_entropy_interval = std::chrono::milliseconds(250);
  // Settings of hinted handoff: how often hints are sent to nodes that are up, how many hints may be in flight to one
  // node, and the limit on the total size of all hints.
  Duration handoff_interval = std::chrono::milliseconds(100);
  size_t hint_batch = 256;
  size_t max_hint_bytes = 256u << 20;
  // No new hints are kept for a replica that has been silent for longer than this. Anti-entropy repairs that replica
  // instead.
  Duration max_hint_age = std::chrono::hours(3);
  // The minimum age at which a tombstone may be erased. It must exceed both max_hint_age and the longest time that a
  // client keeps retrying an operation.
  Duration reap_after = std::chrono::hours(6);
  // The highest rate at which a node fetches slots that are newly assigned to it, or that it has lost. A lower rate
  // leaves more capacity for clients.
  size_t transfer_bytes_per_second = 32u << 20;

  static constexpr size_t kMaxKeyBytes = 500;         // LMDB's limit is 511 bytes, including our 2-byte slot prefix
  static constexpr size_t kMaxValueBytes = 1u << 20;  // applies to a value, and to a whole cart or set
  static constexpr size_t kMaxSessions = 32'768;      // whose writes with an ID one key remembers
  // From this size on, a record is worth the trouble of not copying it once for every request.
  static constexpr size_t kLargeRecordBytes = 4096;
  // A client's write may leave a plain value with at most this many siblings. Merges between replicas may exceed it.
  static constexpr size_t kMaxSiblings = 100;
  static constexpr size_t kMaxSiblingBytes = 8u << 20;  // the same for their total size
  // INFO counts the writes that leave a key with at least this many siblings.
  static constexpr size_t kManySiblings = 25;
};

// Checks a node's name. The error says what is wrong with it.
std::expected<void, std::string> good_name(const std::string& name);

}  // namespace node
