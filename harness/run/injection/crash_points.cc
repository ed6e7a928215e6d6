#include "harness/run/injection/crash_points.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "harness/base/printable.h"

namespace harness {

CrashPoints::CrashPoints(Faults& faults, Loop& loop, Hosts& hosts, SteadyClock::duration delivery, bool are_required)
    : faults_(faults),
      hosts_(hosts),
      delivery_(delivery),
      are_required_(are_required),
      delivered_(loop, std::bind_front(&CrashPoints::inject_reached, this), Faults::kRank) {}

bool CrashPoints::take(const nemesis::FaultEvent& fault) {
  inject_reached();  // no later line may overtake a crash
  const auto is_down = [this](const std::string& node) {
    return std::ranges::count(faults_.undone_by(node), "restart") > 0;
  };
  if (fault.point) {
    using enum nemesis::CrashSite::Stage;
    waiting_.push_back({fault, std::ranges::all_of(fault.nodes, is_down) ? kRecovery : kRunning});
    hosts_.watch_calls(std::bind_front(&CrashPoints::see, this));
    return true;
  }
  if (fault.action != nemesis::FaultEvent::Action::kRestart) return false;
  // The line of a node that is down goes on waiting, for a call of its recovery.
  const auto is_spared = [&](const std::string& node) {
    return std::ranges::count(fault.nodes, node) > 0 && !is_down(node);
  };
  const size_t missed = std::erase_if(waiting_, [&](const Crash& crash) {
    if (std::ranges::none_of(crash.fault.nodes, is_spared)) return false;
    faults_.report_failure(crash.fault, "that call was not made before the restart was due", are_required_);
    return true;
  });
  if (waiting_.empty()) hosts_.watch_calls(nullptr);
  return missed > 0 && std::ranges::none_of(fault.nodes, is_down);
}

bool CrashPoints::see(const std::string& node, const nemesis::CrashPoint& point) {
  for (auto crash = waiting_.begin(); crash != waiting_.end(); ++crash) {
    const nemesis::CrashPoint& wanted = *crash->fault.point;
    if (std::ranges::count(crash->fault.nodes, node) == 0 || !wanted.matches(point)) continue;
    if (++crash->calls[node] < wanted.nth) continue;
    crash->reached = on_one_line(nemesis::describe(point, node));
    reached_.splice(reached_.end(), waiting_, crash);
    delivered_.arm(delivery_);
    return true;
  }
  return false;
}

void CrashPoints::inject_reached() {
  for (const Crash& crash : std::exchange(reached_, {}))
    faults_.apply(crash.fault, checkers::Map{{"point", crash.reached},
                                             {"site", nemesis::CrashSite{*crash.fault.point, "", crash.stage}.name()}});
}

void CrashPoints::stop() {
  hosts_.watch_calls(nullptr);
  inject_reached();
  for (const Crash& crash : std::exchange(waiting_, {}))
    faults_.report_failure(crash.fault, "that call was not made before the run ended", are_required_);
}

}  // namespace harness
