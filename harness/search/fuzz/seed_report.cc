#include "harness/search/fuzz/seed_report.h"

#include <algorithm>
#include <set>
#include <utility>

#include "harness/base/printable.h"
#include "harness/base/signals.h"
#include "harness/search/fuzz/ageing.h"
#include "harness/search/fuzz/calibration.h"
#include "harness/search/fuzz/compactions.h"
#include "harness/search/fuzz/episodes.h"
#include "harness/search/fuzz/repeatable.h"
#include "harness/search/fuzz/strategy.h"
#include "harness/search/fuzz/symptoms.h"
#include "harness/session/results/artifacts.h"

namespace harness {

namespace {

// Returns why the verdict is unknown, or "" if the verdict is valid or invalid.
std::string lacking_evidence(const checkers::Judgement& judgement, const RunSettings& settings,
                             const SearchStrategy& strategy) {
  if (judgement.verdict != checkers::Verdict::kUnknown) return "";
  for (const checkers::Result& result : judgement.results) {
    if (strategy.lacks_evidence(result, settings)) return result.checker + ": " + result.summary;
  }
  const bool unhurt =
      std::ranges::count(judgement.results, checkers::Verdict::kUnknown, &checkers::Result::verdict) > 0;
  return unhurt ? "" : "nothing was checked";
}

SearchEvidence evidence_of_seed(uint64_t seed, const Played& played, const RunSettings& settings,
                                const SearchStrategy& strategy) {
  SearchEvidence evidence;
  const checkers::TestInfo& test = played.history.test;
  for (const checkers::Result* result : results_that_count(test, played.judgement)) {
    if (strategy.lacks_evidence(*result, settings)) {
      const bool has_row = std::ranges::count(test.promises, result->checker, &checkers::Promise::checker) > 0;
      GuaranteeEvidence lack{0, {}, has_row ? result->promise : "", result->summary + ". Next step: " + result->advice};
      lack.untested.add(seed);
      evidence[{settings.workload, result->checker}].add_untested(lack);
    } else if (result->verdict != checkers::Verdict::kUnknown) {
      ++evidence[{settings.workload, result->checker}].tested;
    }
  }
  return evidence;
}

// The kinds of what was not tested, without the examples and units of this one run.
std::vector<std::string> left_out_of(const checkers::Judgement& judgement) {
  std::set<std::string> kinds;
  for (const checkers::Result& result : judgement.results) {
    for (const checkers::Untested& each : result.gaps) kinds.insert(each.group());
  }
  for (const std::string& nemesis : judgement.nemeses_left_out) kinds.insert("nemesis " + nemesis);
  return {kinds.begin(), kinds.end()};
}

// Returns no names unless each failure has one.
std::vector<FailureClass> trusted_names(const std::vector<FailureClass>& failures, const Played& played,
                                        const RunSettings& settings, const std::vector<FailureClass>& trusted) {
  std::vector<FailureClass> names;
  for (const FailureClass& failure : failures) {
    const auto name = std::ranges::find_if(trusted, [&](const FailureClass& each) {
      return have_same_symptom(each, failure) && (!each.symptom || has_effects_of(each, settings, played));
    });
    if (name == trusted.end()) return {};
    names.push_back(*name);
  }
  return names;
}

// These texts may quote a program, and are printed in columns.
std::string without_tabs(std::string text) {
  std::ranges::replace(text, '\t', ' ');
  return text;
}

constexpr std::pair<const char*, std::string SeedReport::*> kTextsOfSeed[] = {{"error", &SeedReport::error},
                                                                              {"schedule", &SeedReport::schedule},
                                                                              {"why_unknown", &SeedReport::why_unknown},
                                                                              {"difference", &SeedReport::difference}};
constexpr std::pair<const char*, std::vector<std::string> SeedReport::*> kListsOfSeed[] = {
    {"not_tested", &SeedReport::not_tested},
    {"injected", &SeedReport::injected},
    {"reached", &SeedReport::reached},
    {"crashes", &SeedReport::crashes},
    {"removal", &SeedReport::protected_from_removal},
    {"change", &SeedReport::protected_from_change}};

}  // namespace

SeedReport run_seed(const SwarmFrame& frame, const SearchStrategy& strategy, uint64_t seed, const SeedOrigin& origin,
                    bool is_first, const EarlierFindings& earlier, bool may_replay, std::set<FailureClass>& seen,
                    const std::function<void(const SeedReport&)>& so_far) {
  using enum SeedReport::Stage;
  const System& system = strategy.system();
  const auto drawn = settings_of_seed(frame, strategy, seed, origin);
  if (!drawn) return {seed, kFailed, drawn.error()};
  const RunSettings& settings = *drawn;
  take_processor_times();
  MomentWatcher watcher;
  const bool stands_for_cluster = frame.pace.alone && settings.nodes == 1;  // the faults of a branch may need peers
  const bool is_watched = strategy.learns() && can_be_continued(settings) && !stands_for_cluster;
  const bool is_old = settings.world.old_writes > 0;
  CompactionWatcher compactions(is_old ? frame.pace.ageing->age->late_calls : std::set<nemesis::CrashPoint>());
  const auto see_call = [&](const auto&... call) {
    compactions.see(call...);
    if (is_watched) watcher.see(call...);
  };
  const auto played = play(settings, system, {.on_call = see_call});
  SeedReport report{.seed = seed, .stage = kDone, .processor_times = take_processor_times()};
  const size_t classes = seen.size();
  if (played) seen.insert(played->failures.begin(), played->failures.end());
  const bool is_new =
      seen.size() > classes && !strategy.shrink_options(settings).runs_are_slow;  // else shrinking repeats it
  if (played && !played->said.empty() && (is_first || is_new))
    report.difference = first_difference(settings, system, played->said, after_real_time(std::chrono::hours(1)));
  if (Signals::interrupted()) return {seed, kInterrupted};
  if (!played) return {seed, played.error().needs_real_time ? kRefused : kFailed, played.error().message};

  report.failures = played->failures;
  report.virtual_time = played->virtual_time;
  report.work = played->events;
  report.evidence = evidence_of_seed(seed, *played, settings, strategy);
  report.why_unknown = lacking_evidence(played->judgement, settings, strategy);
  report.injected = injected_nemeses(*played, settings);
  report.not_tested = left_out_of(played->judgement);
  for (const auto& [path, removed] : played->protected_paths)
    (removed ? report.protected_from_removal : report.protected_from_change).push_back(on_one_line(without_tabs(path)));
  strategy.observe(*played, report);
  report.coverage.merge(compactions.coverage(played->history));
  if (is_old) report.coverage[std::string(kGoalOfOldStore)] = 1;
  for (const std::string& goal : goals_of_episodes(settings)) report.coverage[goal] = 1;
  std::ranges::copy(strategy.left_out(frame), std::back_inserter(report.not_tested));
  if (is_watched) {
    report.moments =
        watcher.moments(*played, settings, origin.empty() ? Millis(0) : origin.back().fault.at + Millis(1), seed);
    for (const RunMoment& moment : report.moments) {
      if (moment.point && !survivable_crashes(frame, settings).empty()) report.coverage.emplace(moment.kind, 0);
    }
  }
  // A seed that continues another is aimed at one moment, and need not give every checker something to check.
  if (!origin.empty()) std::erase_if(report.evidence, [](const auto& each) { return each.second.tested == 0; });
  const bool is_named = !report.failures.empty() && strategy.names_each_seed(earlier.known);
  if (is_named || seen.size() > classes)
    report.schedule = nemesis::to_text(executed_schedule(settings, played->history, played->faults));
  if (!is_named) return report;
  report.moments.clear();  // a replay of its beginning might only fail again
  const std::vector<FailureClass> leading = leading_failures(with_symptoms(*played, system));
  if (!may_replay) {
    if (auto names = trusted_names(leading, *played, settings, earlier.found); !names.empty()) {
      report.failures = std::move(names);
      report.crashes.clear();
      return report;
    }
  }
  std::map<FailureClass, std::string> crashes;
  for (size_t i = 0; i < report.crashes.size(); ++i) crashes[report.failures[i]] = report.crashes[i];
  const auto set_failures = [&](std::vector<FailureClass> failures) {
    report.failures = std::move(failures);
    report.crashes.clear();
    for (const FailureClass& each : report.failures) report.crashes.push_back(crashes[each]);
  };
  report.stage = kNaming;
  set_failures(leading);
  so_far(report);
  take_processor_times();
  Replays replays(settings, system, *played);
  std::vector<FailureClass> named;
  for (const NamedFinding& finding : findings_of(replays, earlier)) {
    named.push_back(finding.failure);
    report.needed_faults.push_back(Experiment::of(finding.run));
  }
  set_failures(std::move(named));
  report.work_of_replays = replays.work();
  for (const auto& [account, time] : take_processor_times()) report.processor_times["replays"].used += time.used;
  report.stage = Signals::interrupted() ? kInterrupted : kDone;
  return report;
}

checkers::Value to_value(const SeedReport& report) {
  checkers::List failures, needed, evidence, times, moments;
  for (const RunMoment& moment : report.moments) moments.push_back(to_value(moment));
  for (const auto& [account, time] : report.processor_times)
    times.push_back(checkers::List{account, time.used.count(), time.starts});
  for (const FailureClass& failure : report.failures) failures.push_back(to_value(failure));
  for (const Experiment& each : report.needed_faults) needed.push_back(to_value(each));
  for (const auto& [guarantee, each] : report.evidence) {
    evidence.push_back(checkers::Map{{"workload", guarantee.workload},
                                     {"checker", guarantee.checker},
                                     {"tested", each.tested},
                                     {"untested", !each.untested.empty()},
                                     {"promise", each.promise},
                                     {"why", without_tabs(each.why)}});
  }
  checkers::Value value =
      checkers::Map{{"seed", std::to_string(report.seed)}, {"stage", static_cast<int>(report.stage)},
                    {"failures", std::move(failures)},     {"nanoseconds", report.virtual_time.count()},
                    {"times", std::move(times)},           {"evidence", std::move(evidence)}};
  value.set("moments", std::move(moments));
  value.set("needed_faults", std::move(needed));
  value.set("work", static_cast<int64_t>(report.work));
  value.set("work_of_replays", static_cast<int64_t>(report.work_of_replays));
  value.set("coverage", checkers::Map(report.coverage.begin(), report.coverage.end()));
  for (const auto& [name, text] : kTextsOfSeed) value.set(name, without_tabs(report.*text));
  for (const auto& [name, list] : kListsOfSeed)
    value.set(name, checkers::List((report.*list).begin(), (report.*list).end()));
  return value;
}

SeedReport seed_report_in(const checkers::Value& value) {
  SeedReport report{std::stoull(value["seed"].string()), static_cast<SeedReport::Stage>(value["stage"].integer())};
  for (const checkers::Value& each : value["failures"].list()) report.failures.push_back(failure_in(each));
  for (const checkers::Value& each : value["needed_faults"].list()) report.needed_faults.push_back(experiment_in(each));
  report.work = static_cast<uint64_t>(value["work"].integer());
  report.work_of_replays = static_cast<uint64_t>(value["work_of_replays"].integer());
  for (const checkers::Value& each : value["moments"].list()) report.moments.push_back(moment_in(each));
  report.virtual_time = std::chrono::nanoseconds(value["nanoseconds"].integer());
  for (const checkers::Value& each : value["times"].list()) {
    const checkers::List& parts = each.list();
    report.processor_times[parts[0].string()] = {std::chrono::nanoseconds(parts[1].integer()), parts[2].integer()};
  }
  for (const checkers::Value& each : value["evidence"].list()) {
    GuaranteeEvidence& evidence = report.evidence[{each["workload"].string(), each["checker"].string()}];
    evidence = {each["tested"].integer(), {}, each["promise"].string(), each["why"].string()};
    if (each["untested"].boolean()) evidence.untested.add(report.seed);
  }
  for (const auto& [goal, seeds] : value["coverage"].map()) report.coverage[goal] = seeds.integer();
  for (const auto& [name, text] : kTextsOfSeed) report.*text = value[name].string();
  for (const auto& [name, list] : kListsOfSeed) {
    for (const checkers::Value& each : value[name].list()) (report.*list).push_back(each.string());
  }
  return report;
}

}  // namespace harness
