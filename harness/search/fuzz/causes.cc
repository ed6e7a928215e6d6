#include "harness/search/fuzz/causes.h"

#include <algorithm>
#include <functional>
#include <list>
#include <optional>
#include <ranges>

#include "harness/search/fuzz/run_effects.h"
#include "harness/search/fuzz/symptoms.h"
#include "harness/session/possible_faults.h"
#include "nemesis/conditions.h"

namespace harness {
namespace {

struct ReplayResult {
  RunEffects effects;
  std::vector<FailureClass> failures;

  const FailureClass* failure_like(const std::string& title) const {
    const auto found = std::ranges::find_if(
        failures, [&title](const FailureClass& each) { return is_same_symptom(each.title, title); });
    return found == failures.end() ? nullptr : &*found;
  }
};

Experiment experiment_of(const RunSettings& settings) {
  return {schedule_of(settings).value_or(nemesis::Schedule()).faults};
}

// Replays one run with other faults, and remembers the results.
class Replays {
 public:
  Replays(const RunSettings& settings, const System& system, const Played& played)
      : settings_(settings), system_(system) {
    add(experiment_of(settings), played);
  }

  const ReplayResult& original() const { return results_.front(); }

  const ReplayResult& of(const Experiment& experiment) {
    for (const ReplayResult& each : results_) {
      if (each.effects.experiment() == experiment) return each;
    }
    // A correct store must pass the replay.
    const nemesis::Settings rules = nemesis_settings(settings_);
    const std::vector<nemesis::FaultEvent>& faults = original().effects.experiment().faults;
    if (!std::ranges::includes(nemesis::broken_conditions(rules, faults),
                               nemesis::broken_conditions(rules, experiment.faults)))
      return add(experiment, {});
    const auto spares = [&experiment](const FileEffect& each) {
      return experiment.spared.contains(name_of_effect(each));
    };
    Played played = play(run_of(experiment), system_, {.spares = spares}).value_or(Played());
    if (nemesis::leaves_disk_error(experiment.faults) && !nemesis::leaves_disk_error(faults))
      std::erase_if(played.failures, is_outage);
    return add(experiment, played);
  }

  const std::vector<nemesis::Outline>& episodes() const { return settings_.episodes; }

  RunSettings run_of(const Experiment& experiment) const {
    RunSettings run = settings_;
    (run.schedule ? run.schedule->faults : run.given_faults.emplace()) = experiment.faults;
    return run;
  }

 private:
  const ReplayResult& add(const Experiment& experiment, const Played& played) {
    return results_.emplace_back(ReplayResult{{experiment, settings_, played}, with_symptoms(played)});
  }

  const RunSettings& settings_;
  const System& system_;
  std::list<ReplayResult> results_;
};

// The effects of a run that are neither among `needed` nor implied by them.
EffectNames effects_beyond(const EffectNames& needed, const RunEffects& run) {
  EffectNames others(run.names().begin(), run.names().end());
  for (const std::string& name : needed) {
    const EffectKind kind = kind_of_effect(name);
    others.erase(name);
    if (kind != EffectKind::kOfLines) others.erase(kRestartEffect);
    if (kind == EffectKind::kUnsynced) others.erase(kPowerEffect);
    if (kind == EffectKind::kFailedCall) others.erase(kDiskErrorEffect);
  }
  return others;
}

// The effect without which a bug cannot show, and whose removal leaves most for other bugs.
std::string narrowest_of(const EffectNames& needed) {
  return *std::ranges::max_element(needed, {}, [](const std::string& name) {
    return name == kRestartEffect ? -1 : static_cast<int>(kind_of_effect(name));
  });
}

// Finds the effects that one symptom of a run needs. Each replay that still shows it replaces the run.
class Naming {
 public:
  Naming(Replays& replays, const ReplayResult& run, std::string title, int nodes)
      : replays_(replays), run_(&run), title_(std::move(title)), nodes_(nodes) {}

  // Whether the failure is the bug that needs `known`. That the run has these effects does not prove it.
  bool confirms(const EffectNames& known) {
    if (!run_->effects.has_all(known)) return false;
    const EffectNames others = effects_beyond(known, run_->effects);
    if (others.empty()) return true;
    if (std::ranges::none_of(known, names_a_place))
      return replays_.of(run_->effects.without(others)).failure_like(title_) != nullptr;
    return !adopts(run_->effects.without({narrowest_of(known)}), {narrowest_of(known)});
  }

  EffectNames needed_effects() {
    drop_episodes();
    find_kinds();
    if (needed_.contains(kRestartEffect) || run_->effects.has(kPowerEffect)) find_way_of_restart();
    if (nodes_ > 1 && !needed_.contains(kPowerEffect) && !has_place()) prefer_disconnection();
    if (!needed_.contains(kSlowDiskEffect))
      fails_without({kSlowDiskEffect});  // it may be left of a disk that tore writes
    plain_ = run_;
    if (needed_.contains(kPowerEffect)) narrow_down(kPowerEffect, EffectKind::kUnsynced);
    if (needed_.contains(kDiskErrorEffect)) narrow_down(kDiskErrorEffect, EffectKind::kFailedCall);
    // A slow disk only makes it easier to hit that place.
    if (has_place()) needed_.erase(kSlowDiskEffect);
    if (has_place() || needed_.contains(kShutdownEffect) || needed_.contains(kPowerEffect))
      needed_.erase(kRestartEffect);
    return needed_;
  }

  // The smallest replay so far that a schedule can express.
  const ReplayResult& plain() const { return plain_ != nullptr ? *plain_ : *run_; }

 private:
  bool has_place() const { return std::ranges::any_of(needed_, names_a_place); }

  // A replay that still has the effects proves nothing.
  bool adopts(const Experiment& experiment, const EffectNames& removed) {
    const ReplayResult& result = replays_.of(experiment);
    const auto is_left = [&result](const std::string& name) { return result.effects.still_has(name); };
    if (result.failure_like(title_) == nullptr || std::ranges::any_of(removed, is_left)) return false;
    run_ = &result;
    return true;
  }

  bool fails_without(const EffectNames& names) {
    using enum RunEffects::Moved;
    return adopts(run_->effects.without(names, kAfterAnswer), names) ||
           adopts(run_->effects.without(names, kToFixedTime), names);
  }

  bool needs(const std::string& name) {
    if (!run_->effects.has(name) || fails_without({name})) return false;
    needed_.insert(name);
    return true;
  }

  // The fewer faults come before a failure, the fewer can seem to be needed just because they shift its timing.
  void drop_episodes() {
    if (replays_.episodes().size() < 2) return;
    Millis end = Millis::max();
    for (const nemesis::Outline& episode : replays_.episodes() | std::views::reverse) {
      Experiment fewer = run_->effects.experiment();
      std::erase_if(fewer.faults, [&](const auto& line) { return line.at >= episode.from && line.at < end; });
      adopts(fewer, {});
      end = episode.from;
    }
  }

  // Many bugs need only restarts, so the first replay has nothing else.
  void find_kinds() {
    const std::vector<std::string> kinds = run_->effects.of_kind(EffectKind::kOfLines);
    if (run_->effects.has(kRestartEffect)) fails_without({kinds.begin(), kinds.end()});
    for (const std::string& kind : kinds) needs(kind);
    needs(kRestartEffect);
  }

  // The changes that a power cut undoes say enough about its moment.
  void find_way_of_restart() {
    if (needs(kPowerEffect)) return (void)needs(kTornEffect);
    if (needs(kShutdownEffect)) return;
    const std::vector<std::string> points = run_->effects.of_kind(EffectKind::kCrashPoint);
    if (!fails_without({points.begin(), points.end()})) narrow_down(kRestartEffect, EffectKind::kCrashPoint);
  }

  // To the other nodes, one that is down or paused is just unreachable.
  void prefer_disconnection() {
    if (!needed_.contains(kRestartEffect) && !needed_.contains(kStallEffect)) return;
    if (!adopts(run_->effects.with_disconnections(), {kRestartEffect})) return;
    for (const char* name : {kRestartEffect, kShutdownEffect, kStallEffect}) needed_.erase(name);
    needed_.insert(kDisconnectionEffect);
  }

  // Whether the store crashes or stops serving only in the replay without this effect, which may hide the symptom.
  bool breaks_without(const std::string& name) {
    const auto is_broken = [](const ReplayResult& run) {
      return std::ranges::any_of(run.failures,
                                 [](const FailureClass& each) { return each.checker == "crashes" || is_outage(each); });
    };
    return !is_broken(*run_) && is_broken(replays_.of(run_->effects.without({name})));
  }

  // Moving a crash shifts the rest of the run. The replay may then hit the same point by chance, or miss another one,
  // which may be the one that matters.
  bool shifts_crashes(const std::string& name, const std::vector<std::string>& points) {
    if (kind_of_effect(name) != EffectKind::kCrashPoint) return false;
    const RunEffects& replay = replays_.of(run_->effects.without({name})).effects;
    return replay.still_has(name) ||
           std::ranges::any_of(points, [&](const std::string& each) { return each != name && !replay.has(each); });
  }

  // Replaces `general` by the first effect of this kind that is needed. Later ones may only build on that. One whose
  // replay is inconclusive is taken only if no other is needed. A store may have dozens of files, so halves of them
  // are tried first.
  void narrow_down(const std::string& general, EffectKind kind) {
    std::optional<std::string> best;
    size_t suspects = 0;  // so many of those that are left include one that is needed
    for (EffectNames tried;;) {
      std::vector<std::string> left = run_->effects.of_kind(kind);
      std::erase_if(left, [&tried](const std::string& name) { return tried.contains(name); });
      if (left.empty()) break;
      if (suspects == 0 || suspects > left.size()) suspects = left.size();
      if (const EffectNames half(left.begin(), left.begin() + static_cast<ptrdiff_t>(suspects / 2)); half.size() > 1) {
        const bool are_needless = fails_without(half);
        if (are_needless) tried.insert(half.begin(), half.end());
        suspects = are_needless ? suspects - half.size() : half.size();
        continue;
      }
      --suspects;
      const std::string& name = *tried.insert(left.front()).first;
      const bool is_the_only_one = left.size() == 1 && !best;
      if (!is_the_only_one && fails_without({name})) continue;
      const bool is_needed = is_the_only_one || !(breaks_without(name) || shifts_crashes(name, left));
      if (is_needed || !best) best = name;
      if (is_needed) break;
    }
    if (!best) return;
    needed_.erase(general);
    needed_.insert(*best);
  }

  Replays& replays_;
  const ReplayResult *run_, *plain_ = nullptr;
  const std::string title_;
  const int nodes_;
  EffectNames needed_;
};

// The effects of the known names that `failure` may have, those with a place first.
std::vector<EffectNames> known_effects(FailureClass failure, const KnownFindings& known) {
  std::vector<EffectNames> all;
  for (const std::string& line : known.lines) {
    const std::optional<FailureClass> name = parse_name(line);
    if (!name) continue;
    failure.needs = name->needs;
    if (covers(*name, failure)) all.push_back(effects_named(name->needs));
  }
  std::ranges::stable_partition(all, [](const EffectNames& each) { return std::ranges::any_of(each, names_a_place); });
  return all;
}

}  // namespace

std::vector<NamedFinding> findings_of(const RunSettings& settings, const System& system, const Played& played,
                                      const KnownFindings& known, bool one_is_enough) {
  constexpr size_t kMaxRounds = 4;
  // The tour stays only if the failures need it. Even then it is not named beside other effects, so that a bug has the
  // same name whether or not a tour had to show it.
  const bool has_tour = !tour_of(settings).empty();
  if (has_tour) {
    RunSettings shorter = settings;
    tour_of(shorter).clear();
    if (!played.history.phase_time(checkers::kTour)) return findings_of(shorter, system, played, known, one_is_enough);
    if (const auto replay = play(shorter, system); replay && replay->failures == played.failures)
      return findings_of(shorter, system, *replay, known, one_is_enough);
  }
  std::vector<NamedFinding> findings;
  Replays replays(settings, system, played);
  for (const FailureClass& failure : leading_failures(replays.original().failures)) {
    if (failure.title.empty()) findings.push_back({failure, settings});
  }
  // One bug must not hide another, so each round looks at what is left of a run without the effect of a bug.
  std::vector<const ReplayResult*> rounds = {&replays.original()};
  for (size_t round = 0; round < std::min(rounds.size(), kMaxRounds); ++round) {
    const ReplayResult& run = *rounds[round];
    for (FailureClass failure : leading_failures(run.failures)) {
      if (failure.title.empty()) continue;
      Naming naming(replays, run, failure.title, settings.nodes);
      const std::vector<EffectNames> candidates = known_effects(failure, known);
      const auto confirmed = std::ranges::find_if(candidates, std::bind_front(&Naming::confirms, &naming));
      const EffectNames needed = confirmed != candidates.end() ? *confirmed : naming.needed_effects();
      const FailureClass& shown = *naming.plain().failure_like(failure.title);
      failure = {shown.checker, shown.anomaly, "", needed.empty() && has_tour ? kDisconnectionEffect : to_needs(needed),
                 failure.title};
      if (std::ranges::any_of(findings, [&](const NamedFinding& each) { return covers(each.failure, failure); }))
        continue;
      findings.push_back({failure, replays.run_of(naming.plain().effects.experiment())});
      if (one_is_enough && !known.has(failure)) continue;
      if (needed.empty() || !run.effects.has(narrowest_of(needed)) || effects_beyond(needed, run.effects).empty())
        continue;
      const ReplayResult& rest = replays.of(run.effects.without({narrowest_of(needed)}));
      if (!rest.effects.still_has(narrowest_of(needed))) rounds.push_back(&rest);
    }
  }
  return findings;
}

bool has_effects_of(const FailureClass& name, const RunSettings& settings, const Played& played) {
  return RunEffects(experiment_of(settings), settings, played).has_all(effects_named(name.needs));
}

NamedFinding with_needed_faults(const RunSettings& run, const FailureClass& name, const System& system) {
  if (name.title.empty()) return {name, run};
  const auto played = play(run, system);
  if (!played) return {name, run};
  std::vector<NamedFinding> findings = findings_of(run, system, *played);
  auto same = std::ranges::find_if(findings, [&name](const NamedFinding& each) { return covers(name, each.failure); });
  if (same == findings.end())
    same = std::ranges::find(findings, name.title, [](const auto& each) { return each.failure.title; });
  if (same == findings.end()) return {name, run};
  return {{same->failure.checker, same->failure.anomaly, "", name.needs, name.title}, same->run};
}

}  // namespace harness
