// Classifies each read of a register: whether it is regular or safe, and how stale it is. The terms are Lamport's ("On
// interprocess communication", 1986); for several writers, this is the weakest regularity of Shao, Welch et al. 2011.
//
// One write precedes another only if it returned before the other began. A read is stale if an acknowledged write lies
// wholly between the write of its value and the read. If the value was written several times, or the read returned
// siblings, the latest of these writes counts.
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
  // For a stale read: how many acknowledged writes lie wholly between the write of its value and the read, and which of
  // those writes returned first.
  int64_t versions_behind = 0;
  const Operation* missed = nullptr;
  // The write of the value that the read shows. If several writes wrote that value, this is the latest before the read.
  // If no write of the value came before the read, it is a failed or later write of the value. Null if the value is the
  // initial value or was never written.
  const Operation* shown = nullptr;

  Nanos behind() const { return missed == nullptr ? Nanos(0) : read->start() - missed->end(); }
};

struct ObservedReads {
  std::vector<ReadFacts> reads;  // the successful reads, key by key and in order of invocation
  bool written = false;          // true if the history has at least one attempted write
  std::string refused;           // why the operations are not reads and writes of registers, or empty
};

// Classifies the reads of all keys, for the subjects register, cas-register, and kv without appends. Takes O(n log n).
ObservedReads look_at_reads(const CheckerInput& input);

}  // namespace checkers
