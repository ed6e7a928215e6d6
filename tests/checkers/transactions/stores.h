// Generators and helpers for histories of transactions.
#pragma once

#include <string>
#include <string_view>

#include "checkers/verdict.h"
#include "tests/checkers/random.h"
#include "tests/checkers/scenario.h"

namespace checkers::transactions {

// A history of a store with two keys that may show old versions, and may run each step outside its transaction.
History sloppy_history(Random& random, bool on_lists, uint32_t transactions);

// A nearly serial history, in which some versions of a key are swapped and some reads show a neighbouring version. Each
// transaction is consistent in itself, as version_orders.h requires.
History shuffled_history(Random& random, bool on_lists, uint32_t transactions);

// A history of registers that each get two blind writes, and one reader for each write. The readers also read other
// keys, so the order of one key's writes restricts the orders of the others. This forces the checker to try cases.
History tangled_history(Random& random);

// A correct store with snapshot isolation, in which the first to commit wins.
struct SnapshotStore {
  bool on_lists = false;
  uint32_t clients = 8;
  uint32_t staleness = 0;     // a snapshot is up to this many commits old
  bool serializable = false;  // also abort a writing transaction if a value that it read has changed

  // Appends transactions to the scenario, on keys from `first_key` on.
  void run(Scenario& s, Random& random, uint32_t transactions, int first_key = 0) const;
};

// Parses steps such as "w x 1, r y 2, r z nil", or for lists "append x 1, r x 1 2, r y".
List steps_in(std::string_view text, bool on_lists = false);
// Adds a transaction's invocation and its completion.
void commit(Scenario& s, int64_t process, std::string_view steps, bool on_lists = false);
// Adds a write skew: two concurrent transactions on fresh keys and processes.
void add_write_skew(Scenario& s, bool on_lists = false);

Result judged_as(const History& history, std::string_view model, bool on_lists = false, Judging how = {});

}  // namespace checkers::transactions
