#include "harness/search/fuzz/compactions.h"

#include <algorithm>

#include "harness/report/fault_bands.h"

namespace harness {

void CompactionWatcher::see(std::optional<checkers::Nanos> time, const std::string& node,
                            const nemesis::CrashPoint& point) {
  using enum nemesis::CrashPoint::Call;
  if (!time || point.is_after || (point.call != kRename && point.call != kUnlink)) return;
  calls_.push_back(
      {*time, node,
       "during a fault: " + nemesis::call_of({.call = point.call, .file = nemesis::pattern_of_file(point.file)})});
}

// What a node does with its files while it restarts is its recovery, which has goals of its own.
SearchCoverage CompactionWatcher::coverage(const checkers::History& history) const {
  const std::vector<FaultBand> bands = calls_.empty() ? std::vector<FaultBand>() : fault_bands(history);
  SearchCoverage coverage;
  for (const Call& call : calls_) {
    const auto is_in_force = [&call](const FaultBand& band) {
      return band.from->time <= call.time && (band.to == nullptr || call.time <= band.to->time);
    };
    const auto is_its_restart = [&](const FaultBand& band) {
      return is_in_force(band) && band.node == call.node && band.restarted != nullptr &&
             band.restarted->time <= call.time;
    };
    if (std::ranges::none_of(bands, is_its_restart))
      coverage[call.goal] |= std::ranges::any_of(bands, is_in_force) ? 1 : 0;
  }
  return coverage;
}

}  // namespace harness
