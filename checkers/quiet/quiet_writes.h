// The checker `quiet-writes`. After the final reads, one client changes a few keys, one write at a time, and reads each
// write back through every node (workloads/quiet_round.h). Nothing conflicts with those writes, so no merge can undo
// them.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "checkers/input.h"

namespace checkers {

inline constexpr std::string_view kQuietWritesPromise =
    "after the store has settled, a write that nothing conflicts with takes effect, and changes nothing else";

// True if the store may resolve conflicts in the run's data by undoing a write. Its busy keys then prove little, and a
// valid verdict needs the quiet round.
bool may_undo_writes(const TestInfo& test);

// The keys that have settled for certain, the busiest first: every write was answered, none may have been lost with a
// disk, and the final reads agree.
std::vector<std::string> settled_keys(const CheckerInput& input, size_t max_keys);

bool has_quiet_writes_to_check(const CheckerInput& input);
Result check_quiet_writes(const CheckerInput& input);

}  // namespace checkers
