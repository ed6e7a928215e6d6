// What the deletions of a register excuse. The checker `deletions` demands that they take effect. All others only
// need to know which writes may be gone because of them.
#pragma once

#include <optional>
#include <vector>

#include "checkers/common/lag.h"

namespace checkers {

inline constexpr std::string_view kDeletingWorkload = "register-delete";
inline bool deletes_keys(const TestInfo& test) { return test.drawn_by == kDeletingWorkload; }

// The deletions of one key that name no values, and did not fail. Those with a context delete only its `parents`.
class Deletions {
 public:
  void add(const Operation& operation);  // in order of invocation; ignores all other operations

  // `read` need not show a write that began before this event; -1 if no deletion had begun when it returned.
  int64_t until(const Operation& read) const;
  // Why a deletion that came before `write` may have won against it, so that `read` shows no value.
  std::optional<Cause> why_won(const Lag& lag, const Operation& write, const Operation& read) const;

 private:
  std::vector<const Operation*> all_;
  std::vector<int64_t> until_;  // for each of them, the last event at which it or an earlier one can take effect
};

}  // namespace checkers
