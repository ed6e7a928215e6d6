// What durability is judged on, key by key: everything that was written, and the final reads. Single operations and the
// steps of transactions look the same here.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/trial.h"

namespace checkers {

struct KeyStep {
  std::string key;
  bool writes = false;
  const Value* value = nullptr;  // written; or read, if the transaction committed
};
// Of a transaction; of any other operation, none.
std::vector<KeyStep> steps_of(const Operation& operation);

struct KeyEnd {
  struct Access {
    const Operation* operation = nullptr;
    const Value* value = nullptr;  // written, or shown
  };
  std::vector<Access> writes;  // in order of invocation and of steps, failed ones too
  std::vector<Access> reads;   // final ones that were answered
};
// Of registers and transactions. Empty if the caller asks to stop.
std::map<std::string, KeyEnd> key_ends(const Trial& trial);

// True if the history has final reads, or its promise table a row of this checker. A history that somebody wrote by
// hand may have neither.
bool has_final_reads_or_row(const Trial& trial, std::string_view checker);

}  // namespace checkers
