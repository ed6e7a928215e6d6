#include "harness/session/memory_guard.h"

#include <fmt/format.h>

#include <algorithm>

#include "harness/base/duration.h"

namespace harness {

bool MemoryGuard::load_must_end() {
  // The dumps, the checkers and the report need up to as much again as the load has taken. The rest is a margin for the
  // allocator and for growing arrays.
  constexpr int64_t kReservePerByte = 2;
  // The threads that check and write a large history also have stacks and arenas of their own.
  constexpr int64_t kMaxReserveForThreads = 96 << 20;
  if (at_end_ || SteadyClock::now() < next_measurement_) return has_ended_load();
  next_measurement_ = SteadyClock::now() + Loop::kTick;
  const MemoryState state = memory_state();
  if (!resident_at_start_) resident_at_start_ = state.resident;
  const int64_t taken = state.resident - *resident_at_start_;
  if (state.left < kReservePerByte * taken + std::min(2 * taken, kMaxReserveForThreads)) at_end_ = state;
  return has_ended_load();
}

std::string MemoryGuard::note(std::chrono::milliseconds length) const {
  const MemoryState state = at_end_.value_or(MemoryState());
  return fmt::format(
      "The load ended early, after {}, to leave enough memory for checking: the harness used {} MiB, and {} allowed {} "
      "MiB more. To test for longer, make a series of shorter runs with --runs.",
      to_text(length), state.resident >> 20, state.limit, state.left >> 20);
}

}  // namespace harness
