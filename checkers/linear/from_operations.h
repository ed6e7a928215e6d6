// Translates a history's operations to the input of linear::check(), in which keys and values are numbers.
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "checkers/input.h"
#include "checkers/linear/linearizability.h"

namespace checkers::linear {

// A compare-and-set that failed because its key did not hold `expected`.
struct Mismatch {
  int64_t called = 0, returned = 0;
  Value expected = 0;
  int32_t key = 0;
  uint32_t source = 0;  // its position in CheckerInput::sweep
};

struct Translation {
  History history;
  // For each operation in `history.operations`, the position of the original operation in CheckerInput::sweep.
  // kNoNumber marks a write that was added to set an initial value.
  std::vector<uint32_t> sources;
  std::vector<std::string> keys;       // the name of each key, indexed by the key's id
  std::deque<checkers::Value> values;  // the value with id n is values[n - 1]; id 0 means no value
  int64_t observations = 0;  // the answered operations that report a value; in a run, only those of written keys
  // The positions of reads that returned several values, which a register cannot hold. These reads are left out of
  // `history`.
  std::vector<uint32_t> siblings;
  std::vector<Mismatch> mismatches;
  // True if transactions may take effect in any order, regardless of when they ran: only serializability is checked.
  bool any_time = false;
  std::map<std::string, int64_t> ignored;  // the fields that --model has overruled, and how many operations have each
  int64_t late = 0;                        // operations that ended after the cut-off time of their key
  std::string refused;                     // why the operations cannot be judged, or empty
};

// Translates the operations for the data type in `input.data_type` (data_type.h). If the cut-off time `end` is given,
// operations that are open at that time get an unknown outcome, and later operations are left out.
// A key that lost disks cannot have reached by then has a later cut-off time (LostDisks::end_of_key).
Translation translate(const CheckerInput& input, std::optional<Nanos> end);

}  // namespace checkers::linear
