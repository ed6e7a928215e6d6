// Pairs invocations with completions to form operations, and groups the operations by key. All checkers start here.
//
// Checkers order operations by event index, never by clock: `a.returned < b.invoked` means that a completed before b
// began. Times in nanoseconds are only used in reports.
#pragma once

#include <concepts>
#include <limits>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/check_options.h"
#include "checkers/data_type.h"
#include "checkers/history.h"

namespace checkers {

// The event index used for something that never happened, or that may still happen at any later time.
inline constexpr int64_t kNever = std::numeric_limits<int64_t>::max();

enum class Outcome : uint8_t { kOk, kFail, kInfo };

// The name of an operation (Event::f), decoded. What it does depends on the data type (semantics/semantics.h).
// clang-format off
enum class Op : uint8_t {
  kRead, kWrite, kCas, kAdd, kRemove, kAppend, kTxn, kGet, kPut, kDelete, kEnqueue, kDequeue, kDrain, kAcquire,
  kRelease, kLock, kUnlock, kGenerate, kEcho, kTransfer, kBroadcast, kWatch, kSend, kPoll, kAssign, kCommit, kOther
};
// clang-format on
Op op_named(std::string_view f);

// One client operation. Points into the History, which must outlive it.
struct Operation {
  const Event* invocation = nullptr;
  const Event* completion = nullptr;  // null if the history ends before the operation completes

  int64_t invoked = 0;        // index of the invocation
  int64_t returned = kNever;  // index of an ok or fail completion; kNever if the operation may still take effect
  uint32_t key_number = 0;    // position of the key in Operations::by_key()
  uint32_t client = 0;        // the process, renumbered from 0 in order of first use
  uint32_t name_number = 0;   // position of f() in Operations::names()
  int r = 0;                  // `r` and `w` are the operation's own quorums if it names any, else the cluster's
  int w = 0;
  bool strict : 1 = false;
  bool may_be_final : 1 = true;  // false spares final() its search of the fields
  Outcome outcome = Outcome::kInfo;
  Op op = Op::kOther;
  DataKind kind = DataKind::kOther;  // that of the whole history

  bool is(std::same_as<Op> auto... any) const { return ((op == any) || ...); }

  bool ok() const { return outcome == Outcome::kOk; }
  bool failed() const { return outcome == Outcome::kFail; }  // true if the operation surely had no effect

  const std::string& f() const { return invocation->f; }
  const std::string& key() const { return invocation->key; }
  const Value& argument() const { return invocation->value; }
  const Value& result() const;  // the returned value; null unless the outcome is ok
  List values_read() const;     // for a read of a register: all siblings, the one value, or none
  // Returns the field `name` of the completion or, if the completion lacks it, of the invocation. Null if neither has
  // the field.
  const Value& field(std::string_view name) const;
  std::string session() const { return field("session").string(); }
  int64_t seq() const { return field("seq").integer(); }
  bool final() const { return may_be_final && (field("final").boolean() || field("final?").boolean()); }
  std::string node() const { return field("node").string(); }
  // The node of the last attempt. For a final read that was redirected, node() is the one that was asked first.
  std::string answering_node() const;
  std::vector<std::string> acks() const;
  // The number of attempts that may have reached the store, at least 1.
  int64_t attempts() const;
  Nanos start() const { return invocation->time; }
  Nanos end() const { return completion != nullptr ? completion->time : invocation->time; }
};

// Returns the settings by which a history is checked: those recorded in the history or, if it has none, those in
// `options`.
TestInfo settings_of(const History& history, const CheckOptions& options);

// The quorums and the mode for operations that do not specify their own. A store that declares its guarantees counts as
// a single replica, which is read strictly unless its reads may be stale.
struct Defaults {
  explicit Defaults(const TestInfo& test);
  int r = 1;
  int w = 1;
  bool strict = false;
  bool fixed = false;  // operations cannot specify their own
  DataKind kind = DataKind::kOther;
};

// Fills in `op`, `kind`, `returned`, `outcome`, the quorums and the mode of `operation` from its invocation and, if
// any, its completion.
void settle(Operation& operation, const Defaults& defaults);

// All operations of one key, in order of invocation.
struct KeyOperations {
  std::string_view key;
  std::span<const Operation* const> operations;
};

class Operations {
 public:
  // The quiet round changes keys after their final reads, so checkers get a run without it.
  enum class Part : uint8_t { kUntilFinalReads, kQuiet, kAll };

  // If `options` asks to stop, the result holds only the operations read so far.
  explicit Operations(const History& history, const CheckOptions& options = {}, Part part = Part::kUntilFinalReads);
  Operations(const Operations&) = delete;  // a copy's by_key() would point into the original
  Operations& operator=(const Operations&) = delete;

  const std::vector<Operation>& all() const { return all_; }             // in order of invocation
  const std::vector<KeyOperations>& by_key() const { return by_key_; }   // in order of first use
  uint32_t clients() const { return clients_; }                          // the number of processes
  const std::vector<std::string_view>& names() const { return names_; }  // the distinct values of f: read, write …
  const std::vector<const Event*>& faults() const { return faults_; }    // the events of the nemesis
  const Event* last_record(std::string_view f) const;                    // the last of them named `f`, or null
  const DataType& data_type() const { return data_type_; }

 private:
  uint32_t number_of(std::string_view name);
  void group_by_key(const std::vector<std::string_view>& keys);

  std::vector<Operation> all_;
  std::vector<const Operation*> grouped_;  // all operations, grouped by key
  std::vector<KeyOperations> by_key_;
  std::vector<std::string_view> names_;
  std::vector<const Event*> faults_;
  uint32_t clients_ = 0;
  DataType data_type_;
};

// True if both operations use strict quorums and R + W > N, so that the read must see the write.
inline bool quorums_overlap(const Operation& read, const Operation& write, int replicas) {
  return read.strict && write.strict && read.r + write.w > replicas;
}

}  // namespace checkers
