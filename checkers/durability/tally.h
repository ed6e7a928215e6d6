// What the rules of durability share: which writes must last, and the count of what became of them.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "checkers/durability/key_ends.h"
#include "checkers/explain.h"

namespace checkers {

struct DurabilityTally {
  explicit DurabilityTally(const Trial& t) : trial(t) {}

  // Acknowledged before the read began, and not excused by a lost disk.
  bool must_last(const Operation& write, const Operation& read) const {
    return write.ok() && write.returned < read.invoked && !trial.lost_disks.excuse(write, read.end());
  }

  // `missed`: those of a key's `reads` final reads that do not show the write; at least one. `what_it_did` continues
  // "A …" in the proof, `older` is the write whose value is shown instead, if any.
  void add_loss(const std::string& key, const Operation& write, const std::string& what_it_did,
                const std::vector<const Operation*>& missed, size_t reads, const Operation* older = nullptr);
  // A final read shows `value`, which `write` had failed to write. Null: nobody had tried.
  void add_phantom(const std::string& key, const Operation* write, const Value& value, const Operation& read);
  // False if fewer than all final reads are wrong and the harness was starved: it may have read too early.
  bool is_certain(size_t wrong, size_t reads);

  const Trial& trial;
  Findings findings;
  int64_t acknowledged = 0, judged = 0, lost = 0, final_reads = 0;
  int64_t lost_as_expected = 0;  // the promise table allows it
  bool in_doubt = false;
  std::set<const Operation*> losers;  // operations of which a write is lost
  std::string unfit;                  // why nothing can be judged; or empty
};

void judge_register_end(const std::string& key, const KeyEnd& end, DurabilityTally& tally);
void judge_list_end(const std::string& key, const KeyEnd& end, DurabilityTally& tally);
void judge_bank_end(DurabilityTally& tally);

// True if the store lets clocks choose between writes, and the run makes its clocks wrong.
bool wrong_clocks_choose(const TestInfo& test, const Terms& terms);

}  // namespace checkers
