// A time limit for a program's answer that a busy machine does not use up.
#pragma once

#include <sys/types.h>

#include <algorithm>
#include <chrono>
#include <optional>
#include <utility>
#include <vector>

#include "harness/base/process_tree.h"

namespace harness {

// Counts the time in which the descendants of `root` compute or sleep, but not that in which they wait for a processor.
// Where /proc does not show them, it counts wall time.
class ProgramTimer {
 public:
  static constexpr std::chrono::milliseconds kLookEvery{100};

  ProgramTimer(pid_t root, std::chrono::milliseconds limit) : root_(root), left_(limit) {}

  // Call this at least once in kLookEvery while waiting. More calls cost next to nothing.
  bool expired() {
    const Clock::time_point now = Clock::now();
    if (now - looked_ >= kLookEvery) left_ -= own_share_of(now - std::exchange(looked_, now));
    return left_ <= Clock::duration::zero();
  }

 private:
  using Clock = std::chrono::steady_clock;
  static constexpr int kLongestStretch = 50;  // so that the wait also ends for a program that never gets a processor

  Clock::duration own_share_of(Clock::duration passed) {
    std::vector<pid_t> room(kMostDescendants);
    const ProcessorUse use = processor_use_of(list_descendants(root_, room));
    const Clock::duration computed = use.time - std::exchange(used_, use.time).value_or(use.time);
    // After a long gap it was this process that did not run, and the answer may be there already.
    if (!use.wants_more) return std::min<Clock::duration>(passed, 2 * kLookEvery);
    return std::clamp(computed, passed / kLongestStretch, passed);
  }

  pid_t root_;
  Clock::duration left_;
  Clock::time_point looked_ = Clock::now();
  std::optional<std::chrono::milliseconds> used_;  // the processor time at the last look
};

}  // namespace harness
