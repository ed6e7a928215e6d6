// Converts a history of registers into the form that the checkers `sessions` and `causal` need. That form says which
// session read which write.
//
// A session is a process. Values are unique per key, so a value identifies its write. A write of unknown outcome counts
// only if somebody read it. A cas counts as a read followed by a write.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "checkers/input.h"

namespace checkers {

// A special write index, which means that a read saw the initial value.
inline constexpr uint32_t kInitialWrite = 0xffffffff;

struct SessionWrite {
  const Operation* operation = nullptr;
  uint32_t session = 0;
  uint32_t key = 0;
  uint32_t place = 0;  // the write's position among the writes of its session, counted from 1
  int64_t began = 0;
  // The index of the earliest event that proves that the write took effect: the write's own return, or the return of a
  // read that showed its value.
  int64_t happened = kNever;
};

// One write or one read of a session.
struct SessionStep {
  const Operation* operation = nullptr;
  uint32_t session = 0;
  uint32_t key = 0;
  uint32_t write = kInitialWrite;  // the index of this write, or of the write that this read saw
  uint32_t more = 0;               // where the read's additional siblings begin in `siblings`
  uint32_t more_count = 0;         // how many additional siblings the read returned
  bool is_write = false;
};

// A read "out of thin air": it returned a value that nobody wrote, or whose write failed.
struct ThinAir {
  const Operation* read = nullptr;
  const Operation* failed = nullptr;  // a failed write of the value that was read, or null
  std::string value;
};

struct SessionHistory {
  explicit SessionHistory(const CheckerInput& input);

  std::vector<SessionWrite> writes;  // in the order in which they began
  // Each session's steps are in session order. Across sessions, writes are sorted by invocation and reads by return.
  std::vector<SessionStep> steps;
  std::vector<uint32_t> siblings;  // indices of writes (see SessionStep::more); empty for registers with one value
  std::vector<ThinAir> thin_air;   // these reads are not in `steps`
  uint32_t sessions = 0;
  uint32_t keys = 0;
  std::string unfit;  // why the history cannot be judged, or empty
  Unknown obstacle = Unknown::kOtherData;
};

}  // namespace checkers
