#include "harness/run/base/live_check.h"

#include <algorithm>
#include <chrono>

#include "harness/report/wording.h"

namespace harness {

void LiveCheck::offer(const checkers::History& history) {
  // Half of the final reads or of the dumps would look like a store that has not recovered.
  const bool has_healed = history.phase_time("heal").has_value();
  if (has_healed || history.events.size() < due_at_events_ || !may_start_.exchange(false)) return;
  due_at_events_ = history.events.size() * 3 / 2 + 1;
  checkers::History copy = history;
  copy.test.require_availability.reset();  // that is a share of the whole run, which may still be reached
  thread_ = std::jthread([this, copy = std::move(copy)](const std::stop_token& stop) { check(copy, stop); });
}

void LiveCheck::check(const checkers::History& history, const std::stop_token& stop) {
  const checkers::Judgement judgement =
      checkers::judge(history, {.clock = [] { return std::chrono::steady_clock::now().time_since_epoch(); },
                                .stop = [&stop] { return stop.stop_requested(); }});
  const auto failed = std::ranges::find_if(judgement.results, [](const checkers::Result& result) {
    return result.verdict == checkers::Verdict::kInvalid && !result.witnesses.empty();
  });
  const std::lock_guard lock(mutex_);
  ++state_.checks;
  may_start_ = failed == judgement.results.end();
  if (may_start_) return;
  state_.failed_checker = shown_name(failed->checker, history.test);
  state_.violation = failed->witnesses.front();
}

LiveCheck::State LiveCheck::state() const {
  const std::lock_guard lock(mutex_);
  return state_;
}

}  // namespace harness
