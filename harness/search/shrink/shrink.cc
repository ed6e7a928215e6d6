#include "harness/search/shrink/shrink.h"

#include <algorithm>

#include "harness/search/shrink/removal.h"
#include "harness/search/shrink/simplify.h"
#include "harness/settings/run_flags.h"
#include "nemesis/action.h"

namespace harness {
namespace {

using nemesis::FaultEvent;
using nemesis::Schedule;

size_t weight_of(const RunSettings& run) {
  return lines_of(*run.schedule) * 1000 + nemesis::to_text(*run.schedule).size() + schedule_header(run).size();
}

ptrdiff_t crash_points_of(const RunSettings& run) {
  return std::ranges::count_if(run.schedule->faults, [](const FaultEvent& fault) { return fault.point.has_value(); });
}

}  // namespace

std::vector<FaultEvent> at_their_actual_times(std::vector<FaultEvent> faults, const checkers::History& history) {
  constexpr Millis kOnTime{200};
  std::vector<const checkers::Event*> done;
  for (const checkers::Event& event : history.events) {
    if (event.process == checkers::kNemesisProcess && event.fields["done"].boolean()) done.push_back(&event);
  }
  for (FaultEvent& fault : faults) {
    if (fault.custom.empty()) continue;
    const auto record = std::ranges::find_if(done, [&fault](const checkers::Event* each) {
      return each->time >= fault.at && each->f == to_string(fault.action) &&
             each->value["fault"].string() == fault.custom;
    });
    if (record == done.end()) continue;
    if ((*record)->time > fault.at + kOnTime) fault.at = std::chrono::floor<Millis>((*record)->time);
    done.erase(record);
  }
  return faults;
}

size_t lines_of(const Schedule& schedule) { return schedule.operations.size() + schedule.faults.size(); }

Shrunk shrink(const RunSettings& failing, const StillFails& still_fails, const ShrinkOptions& options,
              const std::function<void(const Shrunk&)>& progress) {
  shrinking::Trial trial(failing, still_fails, options, progress);
  shrinking::Removal removal(trial);
  drop_performance_limits(trial);
  shorten_tour(trial);
  trial.try_short_wait();
  thin_out_stalls(trial);
  do {
    removal.make_short();
    if (options.runs_are_slow) {
      const ptrdiff_t points = crash_points_of(trial.settings());
      simplify_lines(trial);
      if (crash_points_of(trial.settings()) < points) removal.take_lines_away();  // some only led to such a point
      simplify_at_once(trial);
      shorten_tour(trial);
      narrow_stalls(trial);
      continue;
    }
    size_t before = 0;
    do {  // a simplification may make more lines unnecessary
      before = weight_of(trial.settings());
      simplify_settings(trial);
      simplify_lines(trial);
      removal.take_lines_away();
    } while (weight_of(trial.settings()) < before && !trial.over());
  } while (!trial.finish());
  return trial.result();
}

}  // namespace harness
