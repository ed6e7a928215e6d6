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

// In place of a write's number, this means that the initial value was read.
inline constexpr uint32_t kInitialWrite = 0xffffffff;

struct SessionWrite {
  const Operation* operation = nullptr;
  uint32_t session = 0;
  uint32_t key = 0;
  uint32_t place = 0;  // its position among the writes of its session, from 1
  int64_t began = 0;
  // The event by which the write had surely happened: its own return, or that of the first read that showed it.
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

// A read of a value that no write can have left there.
struct ThinAir {
  const Operation* read = nullptr;
  const Operation* failed = nullptr;  // a failed write of that value, if there is one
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
