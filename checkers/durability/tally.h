// The state that the durability rules for registers, lists and banks share: which writes must survive, and how many
// writes did survive.
#pragma once

#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/common/lag.h"
#include "checkers/durability/key_ends.h"
#include "checkers/explain.h"

namespace checkers {

struct DurabilityTally {
  explicit DurabilityTally(const CheckerInput& t) : input(t), lag(t) {}

  // True if `write` was acknowledged before `read` began, and too few disks were lost to explain losing `write`.
  bool must_last(const Operation& write, const Operation& read) const {
    return write.ok() && write.returned < read.invoked && !input.lost_disks.excuse(write, read.end());
  }

  // Records a lost write. `reads` is the number of final reads of the key. `missed` lists the final reads that do not
  // show the write, and must not be empty. `what_it_did` is a verb phrase that describes the write in the explanation.
  // `older` is the write whose value is shown instead, if any.
  void add_loss(const std::string& key, const Operation& write, const std::string& what_it_did,
                const std::vector<const Operation*>& missed, size_t reads, const Operation* older = nullptr);
  // Records that a final read shows `value`, although `write` failed. `write` is null if nobody tried to write that
  // value.
  void add_phantom(const std::string& key, const Operation* write, const Value& value, const Operation& read);
  // True if the incorrect final reads prove a violation. `wrong` counts the incorrect final reads, and `reads` counts
  // all final reads. Returns false if only some are incorrect and the harness was short of CPU time. The harness may
  // then have read before all nodes had caught up.
  bool is_certain(size_t wrong, size_t reads);

  const CheckerInput& input;
  const Lag lag;
  Findings findings;
  Exemptions exemptions;
  int64_t acknowledged = 0, judged = 0, lost = 0, final_reads = 0;
  int64_t lost_in_places = 0;    // those of `lost` that some final reads do show
  int64_t lost_as_expected = 0;  // lost writes that the run's settings allow
  bool in_doubt = false;
  std::string_view rule_to_suggest;   // a value of --conflicts under which a lost write would be allowed
  std::set<const Operation*> losers;  // the operations with at least one lost write
  std::string unfit;                  // why nothing can be judged; empty if judging is possible
  std::string conclusion;             // if not empty, it replaces the summary of lost writes
};

inline constexpr std::string_view kRegisterDurability =
    "final reads show the last acknowledged write of each register, or one that overlaps or follows it";

// Applies a rule to each key that has final reads. With `must_agree`, those reads must also return the same value.
using KeyRule = void (*)(const std::string& key, const KeyEnd& end, DurabilityTally& tally);
void judge_each_end(DurabilityTally& tally, KeyRule judge_end, bool must_agree);

void judge_register_end(const std::string& key, const KeyEnd& end, DurabilityTally& tally);
void judge_list_end(const std::string& key, const KeyEnd& end, DurabilityTally& tally);
void judge_bank_end(DurabilityTally& tally);

}  // namespace checkers
