#include "harness/search/fuzz/compactions.h"

#include <algorithm>

#include "harness/report/fault_bands.h"

namespace harness {
namespace {

std::string goal_during_fault(const nemesis::CrashPoint& point) { return "during a fault: " + call_of(point); }

}  // namespace

void CompactionWatcher::see(std::optional<checkers::Nanos> time, const std::string& node, nemesis::CrashPoint point) {
  using enum nemesis::CrashPoint::Call;
  if (!time || point.is_after) return;
  if (point.call == kAnswer) last_answers_[node] = *time;
  const bool replaces_file = point.call == kRename || point.call == kUnlink;
  if (point.is_message() || (!replaces_file && late_calls_.empty())) return;
  point.file = nemesis::pattern_of_file(point.file);
  if (replaces_file || late_calls_.contains(point))
    calls_.push_back({*time, last_answers_[node], node, goal_during_fault(point)});
}

// What a node does between a restart and its first answer is its recovery, which has goals of its own.
SearchCoverage CompactionWatcher::coverage(const checkers::History& history) const {
  const std::vector<FaultBand> bands = calls_.empty() ? std::vector<FaultBand>() : fault_bands(history);
  SearchCoverage coverage;
  for (const nemesis::CrashPoint& point : late_calls_) coverage[goal_during_fault(point)] = 0;
  for (const Call& call : calls_) {
    const auto is_in_force = [&call](const FaultBand& band) {
      return band.from->time <= call.time && (band.to == nullptr || call.time <= band.to->time);
    };
    const auto is_recovering = [&call](const FaultBand& band) {
      return band.node == call.node && band.restarted != nullptr && call.last_answer <= band.restarted->time &&
             band.restarted->time <= call.time;
    };
    if (std::ranges::none_of(bands, is_recovering))
      coverage[call.goal] |= std::ranges::any_of(bands, is_in_force) ? 1 : 0;
  }
  return coverage;
}

}  // namespace harness
