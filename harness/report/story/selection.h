// Chooses the operations of a story: those that a checker cites, and those that explain them.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "harness/report/story/divergence.h"
#include "harness/report/story/origin.h"
#include "harness/report/story/story.h"
#include "harness/report/story/turning_point.h"

namespace harness {

struct Selection {
  using Operation = checkers::Operation;
  std::vector<const Operation*> all, writes, reads;  // of the key: all operations, all writes, all answered reads
  std::vector<const Operation*> cited;               // the operations of the proof
  std::vector<const Operation*> chosen;              // those, and the operations that explain them
  std::map<const Operation*, Origin> wrong;          // those of `cited` that returned a wrong sum
  std::vector<Rival> sides;                          // the writes in which the nodes differ at the end
  std::set<const Operation*> rivals;                 // what replaced one of `chosen`: writes, and reads that repaired
  std::vector<std::string> conclusions;              // what the clients' operations alone show
  const Operation* missed_increment = nullptr;       // for a wrong sum: one that the logs show to be missing
  std::string slip;                                  // for a wrong sum without logs: Slip::text
  TurningPoint turn;
  const Operation* final_read = nullptr;
  const KeyLife* life = nullptr;  // life_of() the first write
  bool of_transactions = false;
  checkers::Nanos end{0};  // when the last chosen read ended, or replicas were compared, or else the run ended
};

Selection select_operations(const Background& background, const Subject& subject, const Lives* lives);

// The last write to a register that may have made a value that `read` returned, or null.
const checkers::Operation* writer_of(const checkers::Operation& read, const Selection& selection);

// Returns how each node's state for this write's key changed over time. Returns null if the store has no change logs.
const KeyLife* life_of(const checkers::History& history, const Lives* lives, const checkers::Operation& write);

}  // namespace harness
