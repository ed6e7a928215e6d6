#include "harness/search/fuzz/replays.h"

#include <algorithm>
#include <functional>

#include "harness/search/fuzz/symptoms.h"
#include "nemesis/conditions.h"

namespace harness {

const FailureClass* Replay::failure_like(const FailureClass& failure) const {
  const auto found = std::ranges::find_if(failures, std::bind_front(have_same_symptom, failure));
  return found == failures.end() ? nullptr : &*found;
}

Replays::Replays(const RunSettings& settings, const System& system, const Played& played)
    : settings_(settings), system_(system) {
  add(Experiment::of(settings), &played);
}

const Replay& Replays::of(Experiment experiment) {
  const nemesis::Settings rules = nemesis_settings(settings_);
  const std::vector<nemesis::FaultEvent>& faults = original().experiment().faults;
  if (!std::ranges::includes(nemesis::broken_conditions(rules, faults),
                             nemesis::broken_conditions(rules, experiment.faults))) {
    std::erase_if(experiment.faults, [](const nemesis::FaultEvent& line) {
      return !line.custom.empty() || nemesis::changes_members(line.action) || nemesis::wipes(line.action);
    });
  }
  if (const auto same = std::ranges::find(results_, experiment, &Replay::experiment); same != results_.end())
    return *same;
  const auto spares = [&experiment](const FileEffect& each) { return experiment.spared.contains(need_of(each)); };
  auto played = play(experiment.applied_to(settings_), system_, {.spares = spares});
  if (!played) return add(experiment, nullptr);
  work_ += played->events;
  if (nemesis::leaves_disk_error(experiment.faults) && !nemesis::leaves_disk_error(faults))
    std::erase_if(played->failures, is_outage);
  return add(experiment, &*played);
}

const Replay& Replays::add(const Experiment& experiment, const Played* played) {
  static const Played kNothing;
  const Played& run = played != nullptr ? *played : kNothing;
  return results_.emplace_back(RunEffects(experiment, settings_, run), StandIns(experiment, settings_, run),
                               with_symptoms(run, system_), played != nullptr,
                               run.history.phase_time(checkers::kTour).has_value());
}

}  // namespace harness
