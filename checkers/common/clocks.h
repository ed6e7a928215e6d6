// Says whether a store that resolves conflicts by timestamps may have ordered two writes the wrong way round.
#pragma once

#include <optional>

#include "checkers/common/lag.h"

namespace checkers {

// By how much the store's timestamps may be off without any fault.
Nanos clock_error(const TestInfo& test);

// Why `earlier` may have got a later timestamp than `later`, even if a quiet time separates them.
std::optional<Cause> why_stamped_later(const Lag& lag, const Operation& earlier, const Operation& later);

// Why the rule that the store has declared for registers may have let `earlier` win against `later`.
std::optional<Cause> why_clocks_may_prefer(const Lag& lag, const Operation& earlier, const Operation& later);

// Timestamps are often in milliseconds, so writes that two nodes take within one are concurrent in any eventual store.
bool in_one_clock_tick(const Operation& earlier, const Operation& later);

}  // namespace checkers
