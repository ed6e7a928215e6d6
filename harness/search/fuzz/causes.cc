#include "harness/search/fuzz/causes.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <list>
#include <set>

#include "harness/session/possible_faults.h"
#include "harness/settings/calm_start.h"
#include "nemesis/conditions.h"

namespace harness {
namespace {

using FaultEvents = std::vector<nemesis::FaultEvent>;
using FaultKinds = std::set<std::string>;

constexpr const char *kKillKind = "kill", *kPowerKind = "cut-power", *kTearKind = "tear-disk";

bool is_told_apart(const FailureClass& failure) { return !failure.signature.empty() || failure.checker == "crashes"; }
bool is_loss(const FailureClass& failure) {
  return checkers::family_of(checkers::anomaly_named(failure.anomaly)) == checkers::Family::kLoss;
}

// A lost write also makes reads stale, and operations seem out of order. Several checkers may see one anomaly, too.
std::vector<FailureClass> one_for_each_bug(const Played& played) {
  const std::vector<FailureClass> all = without_consequences(played);
  const auto loss = std::ranges::find_if(all, is_loss);
  std::vector<FailureClass> kept;
  for (auto each = all.begin(); each != all.end(); ++each) {
    const bool is_repeated =
        loss != all.end() ? each != loss : std::ranges::count(kept, each->anomaly, &FailureClass::anomaly) > 0;
    if (is_told_apart(*each) || is_outage(*each) || !is_repeated) kept.push_back(*each);
  }
  return kept;
}

// The name of a line's kind, or "" if it only ends a fault.
std::string kind_of_fault(const nemesis::FaultEvent& line) {
  if (!line.custom.empty()) return line.custom;
  if (nemesis::only_ends_a_fault(line.action)) return "";
  std::string name(to_string(line.action));
  if (!nemesis::is_at_start(line.action)) return name;
  return name + " " + nemesis::CrashSite{*line.point}.name();
}

// Replays one run with other faults, and remembers the results.
class Replays {
 public:
  // A crash that has waited for a system call, with the time at which it took place.
  struct Crash {
    size_t line = 0;
    Millis at{0};
    std::string site;
  };
  struct Result {
    FaultEvents faults;
    std::vector<FailureClass> failures = {};
    std::vector<Crash> crashes = {};

    bool shows(const FailureClass& failure) const { return std::ranges::count(failures, failure) > 0; }
  };

  Replays(const RunSettings& settings, const System& system, const Played& played)
      : settings_(settings), system_(system), faults_(schedule_of(settings).value_or(nemesis::Schedule()).faults) {
    for (const nemesis::FaultEvent& line : faults_) kinds_.insert(kind_of_fault(line));
    kinds_.erase("");
    if (kinds_.contains(kTearKind)) kinds_.insert(kPowerKind);
    if (kinds_.contains(kPowerKind)) kinds_.insert(kKillKind);
    results_.push_back(result_of(faults_, played));
  }

  const FaultKinds& kinds() const { return kinds_; }

  const Result& with_only(const FaultKinds& kinds) {
    FaultEvents kept;
    std::set<nemesis::FaultEvent::Action> endings;
    bool is_changed = false;
    for (nemesis::FaultEvent line : faults_) {
      const auto usual = std::exchange(line.action, stand_in_for(line, kinds));
      is_changed |= line.action != usual;
      const std::string kind = kind_of_fault(line);
      if (kinds.contains(kind)) endings.insert(nemesis::info(line.action).undo);
      is_changed |= !kind.empty() && !kinds.contains(kind);
      if (kind.empty() ? endings.contains(line.action) : kinds.contains(kind)) kept.push_back(std::move(line));
    }
    return with(is_changed ? kept : faults_);
  }

  const Result& with(const FaultEvents& faults) {
    const auto known = std::ranges::find(results_, faults, &Result::faults);
    if (known != results_.end()) return *known;
    // A correct store must pass the replay.
    const nemesis::Settings rules = nemesis_settings(settings_);
    if (!std::ranges::includes(nemesis::broken_conditions(rules, faults_), nemesis::broken_conditions(rules, faults)))
      return results_.emplace_back(Result{faults});
    const auto played = play(run_with(faults), system_);
    Result& result = results_.emplace_back(played ? result_of(faults, *played) : Result{faults});
    if (nemesis::leaves_disk_error(faults) && !nemesis::leaves_disk_error(faults_))
      std::erase_if(result.failures, is_outage);
    return result;
  }

  RunSettings run_with(const FaultEvents& faults) const {
    RunSettings run = settings_;
    (run.schedule ? run.schedule->faults : run.given_faults.emplace()) = faults;
    return run;
  }

  const RunSettings& settings() const { return settings_; }

 private:
  // Where power cuts are left out, they become kills. On a disk that tears writes, the end of a node is a power cut.
  nemesis::FaultEvent::Action stand_in_for(const nemesis::FaultEvent& line, const FaultKinds& kinds) const {
    using enum nemesis::FaultEvent::Action;
    if (line.action == kCutPower) return kinds.contains(kPowerKind) ? kCutPower : kKill;
    const bool is_left_out = nemesis::kills(line.action) && !kinds.contains(kind_of_fault(line));
    return is_left_out && kinds_.contains(kTearKind) && kinds.contains(kPowerKind) ? kCutPower : line.action;
  }

  Result result_of(const FaultEvents& faults, const Played& played) const {
    Result result{faults, one_for_each_bug(played)};
    for (const checkers::Event& event : played.history.events) {
      if (event.process != checkers::kNemesisProcess || event.fields["done"].boolean()) continue;
      const Millis at = std::chrono::floor<Millis>(event.time) - calm_start_of(settings_).fault_delay;
      const std::string& site = event.value["site"].string();
      for (size_t line = faults.size(); line-- > 0 && !site.empty();) {
        const nemesis::FaultEvent& fault = faults[line];
        if (!fault.point || to_string(fault.action) != event.f || fault.at > at ||
            !site.starts_with(nemesis::CrashSite{*fault.point}.name()))
          continue;
        result.crashes.push_back({line, at, site});
        break;
      }
    }
    return result;
  }

  const RunSettings& settings_;
  const System& system_;
  const FaultEvents faults_;
  FaultKinds kinds_;
  std::list<Result> results_;
};

// The crashes of `result` come at fixed times, `shift` later than they did. Those at the site `kept` still wait for it.
FaultEvents at_fixed_times(const Replays::Result& result, Millis shift, const std::string& kept = "") {
  FaultEvents faults = result.faults;
  for (const auto& [line, at, site] : result.crashes) {
    if (site == kept) continue;
    faults[line].point.reset();
    faults[line].at = std::max(faults[line].at, at + shift);
  }
  std::ranges::stable_sort(faults, {}, &nemesis::FaultEvent::at);
  return faults;
}

// Returns the replay that is left, and the crash sites that it needs. It needs none if a crash soon after the call, or
// soon before it, does the same harm.
std::pair<const Replays::Result*, std::set<std::string>> needed_sites(const FailureClass& failure,
                                                                      const Replays::Result& result, Replays& replays) {
  std::set<std::string> sites;
  for (const Replays::Crash& crash : result.crashes) sites.insert(crash.site);
  // A node stands still at its point for 10 ms and the longest latency (run/injection/crash_points.h).
  const Millis lead = Millis(20) + std::chrono::ceil<Millis>(replays.settings().world.longest_latency);
  for (const Millis shift : {Millis(0), -lead}) {
    if (const Replays::Result& timed = replays.with(at_fixed_times(result, shift)); timed.shows(failure))
      return {&timed, {}};
  }
  for (const std::string& site : sites) {
    if (const Replays::Result& alone = replays.with(at_fixed_times(result, Millis(0), site)); alone.shows(failure))
      return {&alone, {site}};
  }
  return {&result, sites};
}

NamedFinding finding_with(FailureClass failure, FaultKinds kinds, Replays& replays) {
  const auto [result, sites] = needed_sites(failure, replays.with_only(kinds), replays);
  if (!sites.empty()) {
    const std::string crash = kinds.contains(kPowerKind) ? kPowerKind : kKillKind;
    kinds.erase(crash);
    kinds.insert(fmt::format("{} {}", crash, fmt::join(sites, " and ")));
  }
  failure.needs = kinds.empty() ? "no fault" : fmt::format("{}", fmt::join(kinds, " and "));
  return {std::move(failure), replays.run_with(result->faults)};
}

// Each set of kinds is enough for the failure. If it has several kinds, none of them can be left out.
std::vector<FaultKinds> sufficient_kinds(const FailureClass& failure, Replays& replays) {
  const auto is_enough = [&](const FaultKinds& kinds) { return replays.with_only(kinds).shows(failure); };
  std::vector<FaultKinds> enough;
  for (const std::string& kind : replays.kinds()) {
    if (is_enough({kind})) enough.push_back({kind});
  }
  if (enough.size() == replays.kinds().size() && is_enough({})) return {FaultKinds()};
  if (std::ranges::count(enough, FaultKinds{kKillKind}) > 0) std::erase(enough, FaultKinds{kPowerKind});
  if (!enough.empty() || !is_enough(replays.kinds())) return enough;
  std::vector<std::string> order(replays.kinds().begin(), replays.kinds().end());
  // One bug must get one name: it needs a kill if that is enough, but a power cut if it needs torn writes.
  std::ranges::stable_partition(order, [](const std::string& kind) { return kind != kKillKind && kind != kPowerKind; });
  FaultKinds needed = replays.kinds();
  for (const std::string& kind : order) {
    if (kind == kPowerKind && needed.contains(kTearKind)) continue;
    needed.erase(kind);
    if (!is_enough(needed)) needed.insert(kind);
  }
  return {needed};
}

}  // namespace

std::vector<NamedFinding> findings_of(const RunSettings& settings, const System& system, const Played& played) {
  std::vector<NamedFinding> findings;
  Replays replays(settings, system, played);
  for (const FailureClass& failure : without_consequences(played)) {
    if (is_told_apart(failure)) {
      findings.push_back({failure, settings});
      continue;
    }
    // What seems to follow from a loss is a finding only if one kind of fault causes it without that loss.
    for (const FaultKinds& kinds : sufficient_kinds(failure, replays))
      findings.push_back(finding_with(failure, kinds, replays));
  }
  return findings;
}

}  // namespace harness
