// Linearizability of the members of a set that somebody removes. Each is a register of its own: an addition writes
// "present", a removal writes "absent", and every read of the set reads it.
#pragma once

#include <map>
#include <string_view>
#include <vector>

#include "checkers/explain.h"

namespace checkers {

struct RemovedMembers {
  std::map<std::string_view, int32_t> numbers;  // the members with a removal that may have taken effect
  int64_t judged = 0;                           // those of them that were added and read
  int64_t undecided = 0;                        // those whose search ran out of budget

  bool has(const Value& entry) const { return !numbers.empty() && numbers.contains(entry["member"].string()); }
};

// `operations` are those of one set, in order of invocation.
RemovedMembers judge_removed_members(const std::vector<const Operation*>& operations, const CheckOptions& options,
                                     Findings& findings);

}  // namespace checkers
