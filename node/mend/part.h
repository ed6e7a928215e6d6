// A part of the node that you write yourself. Derive a class from `Part`, name it in `kPlug`, build the file as a
// shared library, and give that to the nodes with --mend FILE. The node's own part of the same role is then switched
// off.
//
// Each node makes its own object when it starts, and loses it when it is killed: keep what you remember in members, not
// in global variables. Calls come one at a time, and must not wait. Ask the node for the time, and use no random
// numbers. To see what happens, print to standard error, and play the failure again as `harness lab check` says.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

namespace mend {

using Name = std::string;  // of a node: "n1"
using Key = std::string;
// All that a node holds under one key: which writes it knows of, and what they left. You need not look inside. Equal
// states are equal strings; an empty one knows nothing.
using State = std::string;
using Action = std::function<void()>;

// From your part on one node to your part on another; what the fields mean is up to you. A message may get lost, come
// twice, or overtake another. Between nodes whose routing tables differ it always gets lost.
struct Message {
  std::string kind;
  Key key = {};
  State state = {};
  std::vector<uint64_t> numbers = {};
};

// What a node told a reader.
struct Answer {
  Name node;
  State state;
  bool home = true;  // false: it only stands in for one
};

// A hint: writes of a key that this node keeps for a home that could not be reached.
struct Note {
  Name home;
  Key key;
  State state;
};

// A message of the node's own about a client's read or write, from a node with another routing table.
struct Letter {
  uint64_t their_table = 0;  // tables are numbered 1, 2, 3, …
  uint64_t our_table = 0;
  bool request = false;  // true: it asks us to store or to tell something; false: it answers such a request of ours
};

// What your part can ask of the node that it lives in.
class Node {
 public:
  virtual ~Node() = default;

  // ---- The cluster
  virtual Name name() const = 0;
  virtual int64_t now_ms() const = 0;              // of this node's own clock, which never goes back
  virtual std::vector<Name> others() const = 0;    // all members but this one
  virtual bool is_up(const Name& node) const = 0;  // in this node's opinion
  // Who keeps the key, in the same order at every node. While members change: those before and those after.
  virtual std::vector<Name> homes(const Key& key) const = 0;
  virtual bool is_home(const Name& node, const Key& key) const = 0;
  virtual void send(const Name& to, const Message& message) = 0;  // not to this node itself

  // ---- Records. A change takes a while to reach the disk, and is lost if the node is killed before.
  virtual std::vector<Key> keys() const = 0;                       // of all records on the disk
  virtual State stored(const Key& key) const = 0;                  // on the disk
  virtual State latest(const Key& key) const = 0;                  // with what is on its way there
  virtual void merge(const Key& key, const State& state) = 0;      // adds what `state` knows
  virtual void overwrite(const Key& key, const State& state) = 0;  // values that `state` lacks count as removed
  virtual void erase(const Key& key) = 0;                          // as if it had never heard of the key
  virtual void when_stored(Action then) = 0;                       // once all changes so far are on the disk

  // ---- States
  virtual State join(const State& a, const State& b) const = 0;  // knows all that both know
  virtual bool is_tombstone(const State& state) const = 0;       // knows of writes, and all of them were removed
  virtual uint64_t hash(const std::string& text) const = 0;      // the same at every node

  // ---- Notes. The node makes them, and adds later writes for the same home and key to the same note.
  virtual std::vector<Note> notes() const = 0;                            // on the disk
  virtual State latest_note(const Name& home, const Key& key) const = 0;  // with what is on its way there
  virtual void erase_note(const Name& home, const Key& key) = 0;

  // ---- Role kJournal. The node numbers its changes 1, 2, 3, …
  virtual void sync(uint64_t through) = 0;  // hands the changes up to this one to the disk, see on_synced
  virtual void show(uint64_t through) = 0;  // readers and other nodes see them from now on

  // ---- Role kTables
  virtual std::vector<Name> next_homes(const Key& key) const = 0;  // once the change that is under way is over
  virtual void send_table(const Name& to) = 0;                     // ours; the receiver takes it if it is newer
};

// What the node tells your part. Override what you need.
class Part {
 public:
  explicit Part(Node& own) : node(own) {}
  virtual ~Part() = default;

  virtual void on_tick() {}  // every 100 ms
  virtual void on_message(const Name& /*from*/, const Message& /*message*/) {}

  // ---- Role kRepair. A read got answers that differ; here in the order in which they came. The reader waits until you
  // call `reply`, for 150 ms at most. When the last answers have come the call is repeated, and `reply` does nothing.
  virtual void on_read(const Key& /*key*/, const std::vector<Answer>& /*answers*/, const Action& reply) { reply(); }

  // ---- Role kJournal
  virtual void on_change(uint64_t /*number*/) {}  // it is in memory, and stays there until you sync it
  // The node wants to tell somebody that this change is stored; `tell` does it. The number may be an old one, or 0.
  virtual void on_promise(uint64_t /*number*/, const Action& /*tell*/) {}
  virtual void on_synced(uint64_t /*through*/) {}  // the changes up to this one survive a power failure

  // ---- Role kTables
  // Any message has come from a node with another table.
  virtual void on_other_table(const Name& /*node*/, uint64_t /*theirs*/, uint64_t /*ours*/) {}
  // Does the node act on it? What it does not hear is sent again when the asker has a newer table.
  virtual bool hears(const Letter& /*letter*/) { return true; }

 protected:
  Node& node;
};

enum class Role {
  kRepair,      // brings replicas up to date that showed a reader an old state
  kJournal,     // takes changes to the disk, and says when they may be spoken of
  kHints,       // delivers notes
  kTrees,       // makes replicas equal that nobody reads
  kTombstones,  // forgets deleted keys
  kTables,      // deals with other routing tables, and with records that have moved
};

struct Plug {
  Role role;
  std::unique_ptr<Part> (*make)(Node&);
};
template <typename Yours>
std::unique_ptr<Part> make(Node& node) {
  return std::make_unique<Yours>(node);
}

// The node looks for this:  const Plug mend::kPlug = {Role::kHints, make<Hints>};
extern "C" const Plug kPlug;

}  // namespace mend
