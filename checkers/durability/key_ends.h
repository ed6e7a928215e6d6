// Collects, per key, all writes and the final reads: the input of the checker `durability`. Single operations and the
// steps of transactions are treated alike.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/common/deletions.h"
#include "checkers/common/key_steps.h"
#include "checkers/input.h"

namespace checkers {

struct KeyEnd {
  struct Access {
    const Operation* operation = nullptr;
    const Value* value = nullptr;  // the value that was written, or that the read showed
  };
  std::vector<Access> writes;  // all writes, also failed ones, in order of invocation and then of steps
  std::vector<Access> reads;   // the final reads that succeeded
  Deletions deletions;
};
// The writes and final reads of each key, for registers and transactions. Empty if the caller asks to stop.
std::map<std::string, KeyEnd> key_ends(const CheckerInput& input);

// True if the history has final reads, or if the table of the run's guarantees has a row for `checker`. A hand-written
// history may have neither.
bool has_final_reads_or_row(const CheckerInput& input, std::string_view checker);

}  // namespace checkers
