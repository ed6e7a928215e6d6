// What each command does to the record under its key. These are pure functions, with one file per data type: plain.cc,
// cart.cc (also sets), counter.cc, linear.cc.
//
// A write never changes a record directly. It produces a delta: a small record that has the write's effect when merged
// into any replica, in any order and any number of times. The same delta goes to the coordinator's own copy, to the
// other homes, and into hints.
#pragma once

#include <string>

#include "node/base/error.h"
#include "node/causality/record.h"
#include "node/options.h"
#include "node/wire/command.h"

namespace node {

// The data types. Each key holds one type, and each command applies to one type.
enum class Type { kPlain, kCart, kSet, kCounter, kLinear };

// What a write needs to know about its coordinator.
struct Coordinating {
  Actor actor;       // the ID of this run of the coordinator's process
  uint64_t next_n;   // the number of the coordinator's next dot for the key
  Tally tally;       // the coordinator's own totals for this counter: the increments that had no client-supplied ID
  int64_t wall = 0;  // in microseconds
  Merge merge = Merge::kObservedRemove;
  uint64_t epoch = 1;  // the epoch of the coordinator's routing table
  Duration reap_after = std::chrono::hours(6);
};

struct Applied {
  Record delta;
  std::string reply;           // the client's reply, encoded in RESP
  bool many_siblings = false;  // the write leaves at least Options::kManySiblings siblings
};

// Computes a write's delta and reply. `local` is the coordinator's record. If the write began with a quorum read,
// `seen` is the merged result of that read. Otherwise `seen` equals `local`.
Result<Applied> apply_write(const Command& command, const Record& local, const Record& seen, const Coordinating& by);

// Decodes as much of a valid record as apply_write needs as its `local`. Empty bytes give an empty record.
Record decode_for(const Command& command, std::string_view bytes, Merge merge);

// The reply (RESP) of a read, from the merged answers of R replicas.
Result<std::string> answer_read(const Command& command, const Record& merged, Merge merge);

// The implementations of apply_write and answer_read for each data type.
Applied apply_plain(const Command& command, const Record& local, const Record& seen, const Coordinating& by);
Applied apply_cart(const Command& command, const Record& local, const Record& seen, const Coordinating& by);
Result<Applied> apply_counter(const Command& command, const Record& local, const Coordinating& by);
Result<Applied> apply_linear(const Command& command, const Record& local, const Record& seen, const Coordinating& by);
void mark_as_restored(Linear& linear);
std::string answer_plain(const Command& command, const Record& merged);
std::string answer_cart(const Command& command, const Record& merged, Merge merge);
Result<std::string> answer_counter(const Record& merged);  // fails if the value exceeds 64 bits
std::string answer_linear(const Record& merged);

// The counter's value in decimal. It may exceed 64 bits, when increments from both sides of a partition add up.
std::string counter_text(const Record& record);

}  // namespace node
