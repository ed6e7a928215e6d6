// What clients do. A workload draws operations and says what is read at the end; it knows no system under test and
// no network: harness/systems/ turns an Operation into requests and replies into outcomes.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <tl/expected.hpp>
#include <vector>

#include "checkers/history.h"

namespace workloads {

// One logical operation, before it is sent. `value` and `f` are in the history's vocabulary (docs/files.md).
struct Operation {
  // Of its key.
  enum class Kind {
    kCart,
    kCounter,
    kRegister,
    kSet,
    kEcho,
    kUniqueIds,
    kLock,
    kQueue,
    kAppend,
    kTxnRegister,
    kBank,
    kKafka
  } kind = Kind::kRegister;
  std::string f;
  std::string key;  // empty: of several, which `value` names
  checkers::Value value;
  std::string session;  // not empty: identified by (session, seq)
  int64_t seq = 0;
  int64_t plus = 0;  // counter `add`: the session's running totals for this key, this operation included
  int64_t minus = 0;
  std::vector<std::string> observed;  // cart and set `remove`: tags that it carries as its context …
  bool has_observed = false;          // … if it carries one
  bool blind = false;              // register `write`: supersedes nothing; `cas`: expects another than the last value
  bool identified = false;         // register `write`: is to get a session, if the registers are linear
  bool unidentified = false;       // counter `add`: is to get none, so that it may not be sent again
  bool retried = false;            // counter `add`: where a request may say who sent it, it does, and is sent again
  bool plain = false;              // register: by GET and SET, one value a key; then a session makes it identified
  bool segregated = false;         // cart: each item of it is under a key of its own …
  std::vector<std::string> items;  // … of which a read asks these, one after another
  bool ahead = false;              // a read: was sent right behind the operation before it, without waiting for that
  bool final = false;
};

// Splitmix64; every draw of a run comes from one seed.
class Random {
 public:
  // Begins at a place that looks nothing like those of other seeds: streams of seeds at some distances would be the
  // same, shifted, and clients that draw from them fall into step.
  explicit Random(uint64_t seed) : state_(seed) { state_ = next(); }
  uint64_t next();
  uint64_t below(uint64_t n);  // n > 0; unbiased enough for n << 2^64
  bool chance(int percent) { return below(100) < static_cast<uint64_t>(percent); }

 private:
  uint64_t state_;
};

// One per run. Processes are the history's logical processes; the workload keeps sessions, sequence numbers, running
// totals and what each process last read, and learns how operations ended.
class Workload {
 public:
  virtual ~Workload() = default;
  // The next operation of a process that has none open: drawn, and bound to it.
  virtual Operation next(int64_t process, Random& random) = 0;
  // An operation as a schedule has it gets what only the moment knows: session and number, running totals, the tags
  // that the process has seen, a value that is new under its key. Whatever came before it or did not, it is legal.
  virtual Operation bind(int64_t process, Operation drawn) = 0;
  // How it ended. After kInfo the process is retired and its sessions with it (PROMISES §6); a kFail is taken out of
  // totals.
  virtual void completed(int64_t /*process*/, const Operation& /*operation*/, checkers::EventType /*outcome*/,
                         const checkers::Value& /*value*/) {}
  // Every key that an operation was bound to, in order of the first: each is read through every node at the end. Some
  // of those that were drawn (at least 20 %) are never read before. Where nothing is stored, as with echoes, the final
  // "read" is one more operation: it shows that the store has recovered.
  virtual std::vector<std::string> written_keys() const { return {}; }
  virtual Operation final_read(const std::string& /*key*/) const { return {}; }
  // A final read was answered with `value`: is there more of its key to be read through this node? A queue is emptied
  // element by element.
  virtual bool has_more(const std::string& /*key*/, const checkers::Value& /*value*/) { return false; }
  // True if a correct store may refuse the final read of this key at every node: a lock that is held.
  virtual bool may_be_refused(const std::string& /*key*/) const { return false; }
  // A fault begins or ends. The keys that were written last are never drawn again, so that no later write can hide the
  // loss of those writes.
  virtual void leave_recent_keys_alone() {}
};

// What the workload register writes and reads: siblings with contexts, or one value a key. In MODE lin some writes are
// identified, so that they are tried again.
enum class Registers { kSiblings, kPlain, kLinear };

// How the workload cart stores a cart: as one object, or segregated: each item of it under a key of its own. A
// segregated cart is read item by item, so that what a read shows was not all there at one moment. No promise speaks of
// two items at once, so that the same ones hold for both.
enum class CartLayout { kObject, kSegregated };

// The words of an operation in a schedule, and back: what is drawn of it, nothing of what bind() adds.
//
//   cart.add KEY ITEM QUANTITY      cart.remove KEY ITEM [unseen]      cart.read KEY
//   set.add KEY MEMBER              set.remove KEY MEMBER [unseen]     set.read KEY
//   counter.add KEY AMOUNT [unidentified]               counter.read KEY
//   register.write KEY [blind] [identified]             register.read KEY  register.cas KEY [blind]
//   queue.enqueue KEY               queue.dequeue KEY
//   lock.acquire KEY                lock.release KEY
//   echo.echo KEY                   unique-ids.generate KEY
//   append.txn r KEY append KEY …   txn-register.txn r KEY w KEY …      a transaction of these steps
//   bank.transfer FROM TO AMOUNT    bank.read
//   kafka.send KEY                  kafka.poll KEY …   kafka.commit KEY …   kafka.assign KEY …
//
// A read may end in `ahead`: sent right behind the client's operation before it.
//
// `unseen`: the removal names no tags, the node reads the cart first. The error says what was expected.
std::string to_words(const Operation& operation);
tl::expected<Operation, std::string> parse_operation(const std::vector<std::string>& words);

// What kind of keys and operations there are, where the workload leaves it open.
struct Shape {
  int keys_a_slot = 0;           // so many keys, one after another, share a slot, by a hash tag; 0: as it falls out
  int key_life = 0;              // a key is retired after at most so many operations; 0: after some hundred
  int items = 0;                 // of a cart or set: so many different ones, 1 or more; 0: all that there are
  int unidentified_percent = 0;  // of the additions to a counter
  int txn_length = 0;            // steps of a transaction, at most; 0: as they come
  int writes_per_key = 0;  // of transactions and logs: a key is retired after so many writes; 0: by its life alone
  friend bool operator==(const Shape&, const Shape&) = default;
};

// What a run asks of its workload.
struct Load {
  // At least 1: how many keys are in use at a time; a key is retired after some hundred operations, so that histories
  // per key stay small.
  int keys_at_once = 1;
  Registers registers = Registers::kSiblings;
  CartLayout layout = CartLayout::kObject;
  Shape shape = {};
  bool cas = false;         // the store has compare-and-set
  bool tags = true;         // reads of a set tell which additions they show, not only which members
  bool zeros = false;       // 0 occurs as a key, a value and an amount: programs take it for "none" by mistake
  bool half_reads = false;  // of a single set or counter, as in Maelstrom; else there are fewer
};

// A workload on a kind of data that there is already is one file, and a line in all.cc.
struct WorkloadInfo {
  std::string_view name;
  std::string_view what;  // one line for `harness list workloads`
  // What its keys hold: which operations there are, what is promised of them, and who judges that.
  Operation::Kind data = Operation::Kind::kRegister;
  std::unique_ptr<Workload> (*make)(const Load&) = nullptr;
  // The quorums that it is about, whatever the flags say: lin, as with --lin, or strict, with majorities. Empty: any.
  std::string_view mode = "";
  // It is about increments that clients send again: the store has to know one that it has counted.
  bool retried = false;
  // Keys in use at a time for each client, unless a run says how many. With more each sees fewer operations; with
  // fewer, clients quarrel all the time. Two a client keeps both concurrent and separate writes frequent.
  double keys_per_client = 2;
  int least_keys = 1;  // in use at a time, however few clients there are
};
const std::vector<WorkloadInfo>& all_workloads();
const WorkloadInfo* find_workload(std::string_view name);  // null: there is none
std::string_view name_of(Operation::Kind data);            // cart, counter, register, set, echo …
// The kind of the keys of a workload; nothing if there is no workload of that name.
std::optional<Operation::Kind> kind_of(std::string_view workload);

// `name` is one of all_workloads(), else the result is null.
std::unique_ptr<Workload> make_workload(std::string_view name, const Load& load);

}  // namespace workloads
