// Histories of transactions, made by chance or written down.
#pragma once

#include <string>
#include <string_view>

#include "checkers/verdict.h"
#include "tests/checkers/random.h"
#include "tests/checkers/scenario.h"

namespace checkers::transactions {

// Of a store with two keys that may show old versions, and may take each step by itself.
History sloppy_history(Random& random, bool on_lists, uint32_t transactions);

// Nearly serial, but here and there two versions of a key change places or a read shows a neighbouring version. Each
// transaction is in order by itself, as version_orders.h needs it.
History shuffled_history(Random& random, bool on_lists, uint32_t transactions);

// Registers with two blind writes each and a reader of each write. Readers also show writers of other keys, so that the
// order of one key's writes bears on those of others, and cases have to be tried.
History tangled_history(Random& random);

// A correct store with snapshot isolation, in which the first to commit wins.
struct SnapshotStore {
  bool on_lists = false;
  uint32_t clients = 8;
  uint32_t staleness = 0;     // a snapshot is up to so many commits old
  bool serializable = false;  // a transaction that writes fails, too, if what it read has changed

  // Goes on with the scenario, on keys from `first_key` on.
  void run(Scenario& s, Random& random, uint32_t transactions, int first_key = 0) const;
};

// Steps as in "w x 1, r y 2, r z nil"; of lists "append x 1, r x 1 2, r y".
List steps_in(std::string_view text, bool on_lists = false);
// A call and its answer.
void commit(Scenario& s, int64_t process, std::string_view steps, bool on_lists = false);
// Two transactions at once, on keys and by processes of their own.
void add_write_skew(Scenario& s, bool on_lists = false);

Result judged_as(const History& history, std::string_view model, bool on_lists = false, Judging how = {});

}  // namespace checkers::transactions
