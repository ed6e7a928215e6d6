// A workload generates the clients' operations, and names the keys to read at the end. It knows nothing of stores or
// networks: harness/systems/ turns an Operation into requests, and replies into outcomes.
//
// A new workload is a class, and a row for the table in all.cc (docs/inside/extending.md):
//
//   class Tickets : public Workload {
//     Operation next(int64_t, Random&) override {
//       Operation ask;
//       ask.kind = Operation::Kind::kUniqueIds;
//       ask.f = "generate";
//       ask.key = "tickets";
//       return ask;
//     }
//     Operation bind(int64_t, Operation drawn) override { return drawn; }
//   };
//   WorkloadInfo tickets() {
//     return {.name = "tickets", .what = "no ticket is sold twice", .data = Operation::Kind::kUniqueIds,
//             .make = [](const Load&) -> std::unique_ptr<Workload> { return std::make_unique<Tickets>(); }};
//   }
#pragma once

#include <cstdint>
#include <expected>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/data_kind.h"
#include "checkers/history.h"

namespace workloads {

// One logical operation, before it is sent. `f` and `value` have the form that the history uses
// (docs/reference/files.md).
struct Operation {
  using Kind = checkers::DataKind;
  Kind kind = Kind::kRegister;
  std::string f;
  std::string key;  // empty if the operation has several keys, which `value` names
  checkers::Value value;
  std::string session;  // if not empty, (session, seq) identifies the operation
  int64_t seq = 0;
  int64_t plus = 0;  // counter `add`: the session's running totals for this key, this operation included
  int64_t minus = 0;
  std::vector<std::string> observed;  // for `remove` on a cart or set: the ids of the additions to remove
  bool has_observed = false;          // true if `observed` is used; otherwise the node looks the additions up
  // On a register `write`: the write has no context, so it supersedes nothing. On a `cas`: the expected value is
  // deliberately outdated. On a `watch`: it starts at the last event that the process got, which takes a new stream.
  bool blind = false;
  bool identified = false;         // register `write`: gets an id from bind(), if registers are linearizable
  bool unidentified = false;       // counter `add`: gets no id from bind(), so it must not be retried
  bool retried = false;            // counter `add`: sent with an id and retried, if the store accepts operation ids
  bool plain = false;              // register: one value per key, by GET and SET
  bool segregated = false;         // cart: each item is stored under its own key
  std::vector<std::string> items;  // a read of a segregated cart: the items to read, one after another
  bool ahead = false;              // pipelined: sent without waiting for the previous operation's reply
  bool around = false;  // a pipelined read that is also sent twice before that operation; those replies are dropped
  bool final = false;
  bool quiet = false;  // part of the quiet round
  bool tour = false;   // a write of the tour
  int padding = 0;     // the store gets each string with so many more bytes than the history shows
};

// A random number generator (splitmix64). All random choices of a run come from one seed.
class Random {
 public:
  // Mixes the seed first. Otherwise some seeds would give shifted copies of the same stream, and clients would act in
  // lockstep.
  explicit Random(uint64_t seed) : state_(seed) { state_ = next(); }
  uint64_t next();
  uint64_t below(uint64_t n);  // draws a number from 0 to n-1, for n > 0; nearly unbiased if n is far below 2^64
  bool chance(int percent) { return below(100) < static_cast<uint64_t>(percent); }

 private:
  uint64_t state_;
};

// A run has one Workload. The Workload keeps each process's session, sequence numbers, running totals and last read,
// and is told how each operation ended. "Process" means a logical process of the history.
class Workload {
 public:
  virtual ~Workload() = default;
  // Generates a random operation for a process that has no open operation, and fills in its other fields with bind().
  virtual Operation next(int64_t process, Random& random) = 0;
  // Fills in an operation. `drawn` holds only the randomly chosen fields, which are those in a line of a schedule. This
  // function adds the fields that depend on the run so far:
  // - the session, its sequence number and its running totals
  // - the tags (ids of additions) that the process has seen
  // - a value not yet written to the key
  // The result is a valid operation, whichever operations came before it.
  virtual Operation bind(int64_t process, Operation drawn) = 0;
  // Tells the workload how an operation ended. After kInfo (outcome unknown), the process and its session are never
  // used again. After kFail, an increment is taken out of its session's running totals.
  virtual void completed(int64_t /*process*/, const Operation& /*operation*/, checkers::EventType /*outcome*/,
                         const checkers::Value& /*value*/) {}
  // Returns the keys to read through every node at the end of the run: all keys that were used, in order of first use.
  // At least 20 % of the generated keys are not read before then. If a workload stores nothing (for example `echo`),
  // its final "read" is an ordinary operation, which shows that the store has recovered.
  virtual std::vector<std::string> written_keys() const { return {}; }
  virtual Operation final_read(const std::string& /*key*/) const { return {}; }
  // Called with the `value` of a final read. Returns true if the key must be read again through the same node, as when
  // a queue is emptied element by element.
  virtual bool has_more(const std::string& /*key*/, const checkers::Value& /*value*/) { return false; }
  // True if a correct store may refuse the final read of this key at every node, as with a lock that is held.
  virtual bool may_be_refused(const std::string& /*key*/) const { return false; }
  // Stops using the most recently written keys, so that no later write can hide the loss of their last writes. Called
  // when a fault begins or ends.
  virtual void leave_recent_keys_alone() {}
  // For the calm start of a run: some writes to a new key, and last a removal of what one of them has put in. The
  // caller binds them, and lets the writes settle before it sends the removal. Empty if the workload removes nothing.
  virtual std::vector<Operation> early_removal(Random& /*random*/) { return {}; }
  // A write that undoes `write`: a removal after an addition, and the reverse. The caller binds it to the same
  // process. Nothing if the workload removes nothing, or if the key must get no more writes.
  virtual std::optional<Operation> opposite_of(int64_t /*process*/, const Operation& /*write*/, Random& /*random*/) {
    return std::nullopt;
  }
  // Why no more operations can be drawn, or "". The run must then end.
  virtual std::string failure() const { return ""; }
};

// The kind of registers that the workload `register` uses: siblings with contexts, or one value per key. With kLinear
// (MODE lin), some writes have an id, so that they can be retried.
enum class Registers { kSiblings, kPlain, kLinear };

// How the workload `cart` stores a cart: as one object, or segregated, with each item under its own key. A segregated
// cart is read item by item, so a read is not a snapshot. Both layouts give the same guarantees, because each guarantee
// concerns a single item.
enum class CartLayout { kObject, kSegregated };

// Converts an operation to and from its text in a schedule. The text holds only the randomly chosen fields, not those
// that bind() adds.
// A parse error says what was expected. Each kind of data lists its words (kind_usage.h).
std::string to_words(const Operation& operation);
std::expected<Operation, std::string> parse_operation(const std::vector<std::string>& words);

// Options that shape a workload's keys and operations. 0 selects the workload's default.
struct Shape {
  int keys_a_slot = 0;           // this many consecutive keys share a slot, through a hash tag; 0: no hash tags
  int key_life = 0;              // a key is replaced after at most this many operations; 0: after a few hundred
  int items = 0;                 // the number of different items in a cart or set; 0: all items that the workload has
  int unidentified_percent = 0;  // the share of a counter's increments that have no id
  int txn_length = 0;            // the most steps per transaction; 0: the workload's default
  int writes_per_key = 0;        // transactions and logs: a key is replaced after this many writes; 0: the default
  int keys_before = 0;           // added to the number in each key's name, so that several workloads can share a store
  friend bool operator==(const Shape&, const Shape&) = default;
};

// Calls the function `draw` of the user's program (docs/guides/models.md).
using Draw = std::function<std::expected<checkers::Value, std::string>(const checkers::List& arguments)>;

// The settings that a run passes to its workload.
struct Load {
  // How many keys are in use at a time; at least 1. A key is replaced by a new one after a few hundred operations, to
  // keep its history small.
  int keys_at_once = 1;
  Registers registers = Registers::kSiblings;
  CartLayout layout = CartLayout::kObject;
  Shape shape = {};
  bool cas = false;         // the store has compare-and-set
  bool tags = true;         // reads of a set show the tags of the additions, not only the members
  bool zeros = false;       // use 0 as a key, a value and an amount, because programs often mistake 0 for "none"
  bool many_sets = false;   // g-set spreads its members over many keys, so that each read stays short
  bool half_reads = false;  // half of the operations on a single set or counter are reads, as in Maelstrom
  // About how many operations the run will have. A short run picks its keys so that reads still meet writes. 0: plenty.
  int64_t run_length = 0;
  Draw draw = nullptr;         // for the workload `custom`
  bool single_writes = false;  // some carts, sets and counters are written only once (written_once.h)
};

// Describes one workload.
struct WorkloadInfo {
  std::string_view name;
  std::string_view what;  // one line for `harness list workloads`
  // The data type of the workload's keys. The type determines the operations, the guarantees and the checkers.
  Operation::Kind data = Operation::Kind::kRegister;
  std::unique_ptr<Workload> (*make)(const Load&) = nullptr;
  // The order of operations that the workload needs, which overrides the mode that the user chose. Its quorums are then
  // majorities. Empty if any order will do.
  std::optional<checkers::Guarantees::Order> order = {};
  // True if clients resend increments, so that the store must recognize the increments that it has already counted.
  bool retried = false;
  // The default number of keys in use per client. With many keys, operations seldom conflict; with few keys, they
  // always do. Two keys per client give plenty of both concurrent and sequential writes.
  double keys_per_client = 2;
  int least_keys = 1;    // the minimum number of keys in use, however few clients there are
  bool removes = false;  // it has early_removal()
  // If true, a store runs it only if it lists this name. Otherwise the name of the data type is enough.
  bool by_name_only = false;
  bool gossips = false;             // Maelstrom measures how long its elements take to reach every node
  bool only_for_maelstrom = false;  // a target file cannot list it
  // It can age a store: it obeys Shape::keys_before, and its final_read() also reads keys that it has not written.
  bool ages = false;
};
const std::vector<WorkloadInfo>& all_workloads();
const WorkloadInfo* find_workload(std::string_view name);  // null if there is no such workload
using checkers::name_of;
// The data type of a workload's keys; nullopt if there is no such workload.
std::optional<Operation::Kind> kind_of(std::string_view workload);
// The same, but a name that is no workload counts as kCustom, about which nothing is assumed.
Operation::Kind data_of(std::string_view workload);

// Returns null unless `name` is one of all_workloads().
std::unique_ptr<Workload> make_workload(std::string_view name, const Load& load);

}  // namespace workloads
