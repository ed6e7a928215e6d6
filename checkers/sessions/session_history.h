// Prepares the history of registers for the checkers sessions and causal: which session read which write.
//
// A session is a process. Values are unique per key, so a value identifies its write. A write of unknown outcome counts
// only if somebody read it. A cas counts as a read followed by a write.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "checkers/input.h"

namespace checkers {

// A special write number, which means that a read saw the initial value.
inline constexpr uint32_t kInitialWrite = 0xffffffff;

struct SessionWrite {
  const Operation* operation = nullptr;
  uint32_t session = 0;
  uint32_t key = 0;
  uint32_t place = 0;  // the write's position among the writes of its session, counted from 1
  int64_t began = 0;
  // The event by which the write had surely happened: the return of the write, or of the first read that showed its
  // value.
  int64_t happened = kNever;
};

// One write or one read of a session.
struct SessionStep {
  const Operation* operation = nullptr;
  uint32_t session = 0;
  uint32_t key = 0;
  uint32_t write = kInitialWrite;  // the number of this write, or of the write that this read saw
  uint32_t more = 0;               // the position in `siblings` of the read's other values
  uint32_t more_count = 0;         // the number of those other values
  bool is_write = false;
};

// A read of a value that no write can have left in the register.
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
  std::vector<uint32_t> siblings;  // numbers of writes (see SessionStep::more); empty for registers with one value
  std::vector<ThinAir> thin_air;   // these reads are not in `steps`
  uint32_t sessions = 0;
  uint32_t keys = 0;
  std::string unfit;  // why the history cannot be judged, or empty
};

}  // namespace checkers
