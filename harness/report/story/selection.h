// Chooses the operations that a story tells of: those that a checker cites, and those that explain them.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "harness/report/story/story.h"

namespace harness {

struct Selection {
  using Operation = checkers::Operation;
  std::vector<const Operation*> writes, reads;  // all writes and all answered reads of the key
  std::vector<const Operation*> chosen;         // the operations that the story explains
  std::vector<const Operation*> writers;        // if only reads of a register are chosen: the writes of what they found
  std::set<const Operation*> wrong;             // those of `chosen` that returned a wrong value
  std::set<const Operation*> rivals;            // writes that replaced one of `chosen`
  std::vector<std::string> conclusions;         // what the clients' operations alone show
  const Operation* final_read = nullptr;
  const KeyLife* life = nullptr;  // life_of() the first write
  bool of_transactions = false;
  checkers::Nanos end{0};  // when the last chosen read ended, or replicas were compared, or else the run ended
};

Selection select_operations(const Background& background, const Subject& subject, const Lives* lives);

// Returns how each node's state for this write's key changed over time. Returns null if the store has no change logs.
const KeyLife* life_of(const checkers::History& history, const Lives* lives, const checkers::Operation& write);

inline bool is_read(const checkers::Operation& operation) { return operation.f() == "read" || operation.f() == "get"; }

}  // namespace harness
