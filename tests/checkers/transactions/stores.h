// Generators and helpers for histories of transactions.
#pragma once

#include <string>
#include <string_view>

#include "checkers/verdict.h"
#include "tests/checkers/random.h"
#include "tests/checkers/scenario.h"

namespace checkers::transactions {

// Returns a history of a faulty store with two keys. The store may return old versions, and may interleave the steps of
// concurrent transactions.
History sloppy_history(Random& random, bool on_lists, uint32_t transactions);

// Returns a nearly serial history: some versions of a key are swapped, and some reads show the previous or next
// version. No transaction reads a key twice, writes it twice, or reads it after writing it.
History shuffled_history(Random& random, bool on_lists, uint32_t transactions);

// Returns a history that forces the checker to search for the order of the writes. Each register gets two blind writes,
// and each written value is read by one transaction. That transaction also reads other keys, so the write orders of
// different keys constrain each other.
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

Result judged_as(const History& history, std::string_view model, bool on_lists = false, CheckOptions how = {});

}  // namespace checkers::transactions
