#include "harness/search/fuzz/recheck.h"

#include <algorithm>

#include "harness/base/signals.h"
#include "harness/search/fuzz/causes.h"
#include "harness/search/fuzz/finding.h"
#include "harness/search/fuzz/strategy.h"
#include "harness/search/fuzz/symptoms.h"
#include "harness/search/shrink/legal.h"
#include "nemesis/track.h"

namespace harness {
namespace {

// Delays the schedule, and lengthens some of its pauses a little. The order of its lines stays.
void move_times(RunSettings& s, workloads::Random& random) {
  std::multimap<Millis, Millis*> times = {{s.time_limit, &s.time_limit}};
  for (auto& operation : s.schedule->operations) times.emplace(operation.at, &operation.at);
  for (auto& fault : s.schedule->faults) {
    if (!nemesis::is_at_start(fault.action)) times.emplace(fault.at, &fault.at);
  }
  Millis delay(random.below(500)), previous(0);
  for (const auto& [time, place] : times) {
    delay += (time - std::exchange(previous, time)) * nemesis::between(0, 10, random) / 100;
    *place += delay;
  }
}

// A new build may name its files differently. Such a try can find the bug, but cannot show that it is gone.
bool tries_any_file(int number) { return number % 4 == 3; }

RunSettings nearby(RunSettings s, int number) {
  if (number == 0) return s;
  s.cluster.seed += static_cast<uint64_t>(number);
  if (has_performance_limits(s)) return s;  // they were required for these times
  workloads::Random random(s.cluster.seed);
  if (random.chance(50)) s.world.drawn = {};
  if (random.chance(70)) move_times(s, random);
  for (nemesis::FaultEvent& fault : s.schedule->faults) {
    if (!fault.point) continue;
    if (number % 2 == 1) fault.point->nth = std::max(1, fault.point->nth + nemesis::between(-2, 2, random));
    if (tries_any_file(number)) fault.point->file.clear();
  }
  return s;
}

// Why the faults of a run did not all take effect, or "".
std::string missed_faults(const checkers::Judgement& judgement) {
  const auto faults = std::ranges::find(judgement.results, "faults", &checkers::Result::checker);
  if (faults == judgement.results.end()) return "";
  const auto is_miss = [](const checkers::Untested& each) {
    // A store that syncs in time leaves nothing to tear.
    return each.gap == checkers::Gap::kFailedFaults ||
           (each.gap == checkers::Gap::kFaultWithoutEffect && each.detail != "tear-disk");
  };
  return faults->verdict == checkers::Verdict::kUnknown || std::ranges::any_of(faults->gaps, is_miss) ? faults->summary
                                                                                                      : "";
}

// Why a run could not have shown the old failure, or "". A shrunk schedule often gives other checkers nothing to check.
std::string missing_evidence(const checkers::Judgement& judgement, const std::vector<FailureClass>& old) {
  for (const checkers::Result& result : judgement.results) {
    const bool matters = old.empty() || result.checker == old.front().checker;
    if (matters && result.verdict == checkers::Verdict::kUnknown) return result.checker + ": " + result.summary;
  }
  return "";
}

// The failures have the names that a search would give them.
std::vector<FailureClass> named_failures(const RunSettings& settings, const System& system, const Played& played,
                                         const KnownFindings& known) {
  if (!search_strategy(system)->names_each_seed(known)) return without_consequences(played);
  std::vector<FailureClass> failures;
  Replays replays(settings, system, played);
  for (const NamedFinding& finding : findings_of(replays, {known})) failures.push_back(finding.failure);
  return failures;
}

}  // namespace

Rechecked recheck(const OldFinding& old, const System& system, int tries, const KnownFindings& known,
                  const std::filesystem::path& directory) {
  using enum Rechecked::Outcome;
  const bool names_files = std::ranges::any_of(
      old.settings.schedule->faults, [](const auto& each) { return each.point && !each.point->file.empty(); });
  const auto is_old = [&old](const FailureClass& each) {
    return old.failures.empty() || std::ranges::any_of(old.failures, [&each](const FailureClass& then) {
             return then == each.as_checked() ||
                    (each.symptom.value_or(Symptom::kOther) != Symptom::kOther && symptom_of(then) == each.symptom);
           });
  };
  Rechecked passed{kPasses}, open;
  for (int number = 0; number < tries; ++number) {
    const RunSettings settings = nearby(old.settings, number);
    const auto played = play(settings, system);
    if (!played) return {kUnknown, number, played.error().message};
    std::vector<FailureClass> failures = named_failures(settings, system, *played, known);
    std::erase_if(failures, [&](const FailureClass& each) { return known.has(each) && !is_old(each); });
    if (!failures.empty()) {
      const FailureClass& failure = *std::ranges::min_element(failures, {}, [&](const FailureClass& each) {
        return std::pair(known.has(each), std::ranges::find(old.failures, each.as_checked()));
      });
      if (known.has(failure)) return {kKnown, number + 1, to_text(failure)};
      (void)play_and_keep(settings, system, failure, directory);  // the outcome stands without its files
      return {is_old(failure) ? kStillFails : kFailsOtherwise, number + 1, to_text(failure)};
    }
    const std::string missed = missed_faults(played->judgement),
                      unknown = missing_evidence(played->judgement, old.failures);
    if (number == 0) open = missed.empty() ? Rechecked{kUnknown, 0, unknown} : Rechecked{kNotReached, 0, missed};
    passed.tries += missed.empty() && unknown.empty() && !(names_files && tries_any_file(number)) ? 1 : 0;
  }
  return passed.tries > 0 ? passed : open;
}

}  // namespace harness
