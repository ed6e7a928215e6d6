// Classifies each read of a register: whether it is regular or safe, and how stale it is. The terms are Lamport's ("On
// interprocess communication", 1986). With several writers, "regular" means the weakest variant in Shao, Welch et al.
// 2011.
//
// One write precedes another only if it returned before the other began. A read that shows write A is stale if another
// write began after A returned, and was acknowledged before the read began. If several writes qualify as A, because a
// value was written twice or the read returned siblings, A is the one that returned last.
#pragma once

#include <string>
#include <vector>

#include "checkers/input.h"

namespace checkers {

struct ReadFacts {
  enum class Shows {
    kRegular,  // the value of the last write before the read, or of a write concurrent with the read
    kStale,
    kUnwritten,  // a value that nobody wrote
    kFailed,     // a value that only a failed write wrote
    kFuture,     // a value that was written only after the read returned
  } shows = Shows::kRegular;
  const Operation* read = nullptr;
  bool alone = false;  // no write was concurrent with the read
  // These fields are set only for a stale read. The read missed each write that began after the write `shown` returned,
  // and was acknowledged before the read began. `versions_behind` counts these writes. `missed` is the one that was
  // acknowledged first.
  int64_t versions_behind = 0;
  const Operation* missed = nullptr;
  // The write that produced the value which the read returned. If several writes could have produced it, the one that
  // returned last. For kFailed and kFuture, the write that failed or came too late. Null if the value is the initial
  // value or was never written.
  const Operation* shown = nullptr;

  Nanos behind() const { return missed == nullptr ? Nanos(0) : read->start() - missed->end(); }
};

struct ObservedReads {
  std::vector<ReadFacts> reads;  // the successful reads, key by key and in order of invocation
  bool written = false;          // true if the history has at least one attempted write
  std::string refused;           // empty, or the reason why this is not a history of registers
};

// Classifies the reads of all keys in O(n log n). The history's data type must be register, cas-register, or kv without
// appends.
ObservedReads look_at_reads(const CheckerInput& input);

}  // namespace checkers
