// The interface for writing your own part of the node, as a plug-in. Derive a class from `Part`, name it in `kPlug`,
// build the file as a shared library, and give that to the nodes with --mend FILE. Your part then replaces the built-in
// part with the same role.
//
// Each node creates its own object when it starts, and loses the object when it is killed. Keep your state in members,
// not in global variables. Calls come one at a time, and must not block. Ask the node for the time, and use no random
// numbers. To see what happens, print to standard error, and replay the failure as the output of `harness lab check`
// describes.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

namespace plugin {

using Name = std::string;  // a node's name: "n1"
using Key = std::string;
// Everything that a node holds under one key: which writes it has seen, and the values that they left. You need not
// look inside. Equal states are equal strings. The empty string is the state of a key that was never written.
using State = std::string;
using Action = std::function<void()>;

// A message that your plug-in sends to its counterpart on another node. You decide what the fields mean. A message may
// get lost, arrive twice, or overtake another. It always gets lost if the two nodes have different routing tables.
struct Message {
  std::string kind;
  Key key = {};
  State state = {};
  std::vector<uint64_t> numbers = {};
};

// One node's answer to a read.
struct Answer {
  Name node;
  State state;
  bool home = true;  // false: the node is a fallback, not a home of the key
};

// A hint: writes of a key that this node keeps for a home that could not be reached.
struct Note {
  Name home;
  Key key;
  State state;
};

// Describes a read or write message from a node whose routing table differs from ours. Only the node's built-in
// messages are described this way, not those that your plug-in sends.
struct Letter {
  uint64_t their_table = 0;  // the number of the sender's routing table; tables are numbered 1, 2, 3, …
  uint64_t our_table = 0;
  bool request = false;  // true: the sender asks us to store or read a key; false: the sender answers our request
};

// The services that the node offers to your plug-in.
class Node {
 public:
  virtual ~Node() = default;

  // ---- The cluster
  virtual Name name() const = 0;
  virtual int64_t now_ms() const = 0;              // this node's own clock, which never goes back
  virtual std::vector<Name> others() const = 0;    // all members except this node
  virtual bool is_up(const Name& node) const = 0;  // whether this node believes that `node` is up
  // The nodes that keep the key, in the same order at every node. During a membership change, the list has both the old
  // and the new homes.
  virtual std::vector<Name> homes(const Key& key) const = 0;
  virtual bool is_home(const Name& node, const Key& key) const = 0;
  virtual void send(const Name& to, const Message& message) = 0;  // `to` must be another node

  // ---- Records. A change takes a while to reach the disk, and is lost if the node is killed before that.
  virtual std::vector<Key> keys() const = 0;       // the keys of all records on the disk
  virtual State stored(const Key& key) const = 0;  // the state on the disk
  virtual State latest(const Key& key) const = 0;  // the newest state, including changes that are not on the disk yet
  virtual void merge(const Key& key, const State& state) = 0;  // merges `state` into the record
  // Replaces the key's values with the values in `state`. Values that `state` lacks count as removed.
  virtual void overwrite(const Key& key, const State& state) = 0;
  virtual void erase(const Key& key) = 0;     // erases the key's record without leaving a tombstone
  virtual void when_stored(Action then) = 0;  // calls `then` once all changes so far are on the disk

  // ---- States
  virtual State join(const State& a, const State& b) const = 0;  // the merge of both states
  virtual bool is_tombstone(const State& state) const = 0;   // true if the key was written, and every value was removed
  virtual uint64_t hash(const std::string& text) const = 0;  // a hash that is the same at every node

  // ---- Notes (hints). The node creates them, and merges later writes for the same home and key into the same note.
  virtual std::vector<Note> notes() const = 0;  // the notes on the disk
  // The newest state of the note for `home` and `key`, including changes that are not on the disk yet.
  virtual State latest_note(const Name& home, const Key& key) const = 0;
  virtual void erase_note(const Name& home, const Key& key) = 0;

  // ---- Role kJournal. The node numbers its changes 1, 2, 3, …
  // Writes the changes up to number `through` to the disk. The node calls on_synced() when they are stored.
  virtual void sync(uint64_t through) = 0;
  // Makes the changes up to number `through` visible to readers and other nodes.
  virtual void show(uint64_t through) = 0;

  // ---- Role kTables
  virtual std::vector<Name> next_homes(const Key& key) const = 0;  // the homes after the current membership change
  // Sends this node's routing table. The receiver adopts the table if it is newer than the receiver's own.
  virtual void send_table(const Name& to) = 0;
};

// The events that the node reports to your plug-in. Override those that you need.
class Part {
 public:
  explicit Part(Node& own) : node(own) {}
  virtual ~Part() = default;

  virtual void on_tick() {}  // called every 100 ms
  virtual void on_message(const Name& /*from*/, const Message& /*message*/) {}

  // ---- Role kRepair
  // Called when a read got differing answers, which are listed in order of arrival. The client waits until you call
  // `reply`, for 150 ms at most. on_read() is called again when the last answers have arrived; in that call, `reply`
  // does nothing.
  virtual void on_read(const Key& /*key*/, const std::vector<Answer>& /*answers*/, const Action& reply) { reply(); }

  // ---- Role kJournal
  // A change was made in memory. It stays there until you call sync().
  virtual void on_change(uint64_t /*number*/) {}
  // Called when the node wants to tell another party that change `number` is stored, for example to acknowledge a
  // write. The node sends that message only when you call `tell`. `number` may be 0, or refer to an old change.
  virtual void on_promise(uint64_t /*number*/, const Action& /*tell*/) {}
  // Called when the changes up to number `through` are on the disk, and would survive a power failure.
  virtual void on_synced(uint64_t /*through*/) {}

  // ---- Role kTables
  // A message has arrived from a node whose routing table has another number than ours.
  virtual void on_other_table(const Name& /*node*/, uint64_t /*theirs*/, uint64_t /*ours*/) {}
  // Returns true if the node should process the message, and false to ignore it. The sender of an ignored request sends
  // it again after getting a newer routing table.
  virtual bool hears(const Letter& /*letter*/) { return true; }

 protected:
  Node& node;
};

enum class Role {
  kRepair,      // updates replicas that returned an old state to a read
  kJournal,     // writes changes to the disk, and decides when they are acknowledged and visible
  kHints,       // delivers hints (Note) to the nodes that they are meant for
  kTrees,       // anti-entropy: synchronises the replicas of keys that nobody reads
  kTombstones,  // forgets deleted keys
  kTables,      // handles messages from nodes with another routing table, and records that have moved
};

struct Plug {
  Role role;
  std::unique_ptr<Part> (*make)(Node&);
};
template <typename Yours>
std::unique_ptr<Part> make(Node& node) {
  return std::make_unique<Yours>(node);
}

// The symbol that the node loads from your library. Define it like this:
//   const Plug plugin::kPlug = {Role::kHints, make<Hints>};
extern "C" const Plug kPlug;

}  // namespace plugin
