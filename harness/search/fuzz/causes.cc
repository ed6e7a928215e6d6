#include "harness/search/fuzz/causes.h"

#include <algorithm>
#include <functional>
#include <ranges>

#include "harness/base/signals.h"
#include "harness/search/fuzz/naming.h"
#include "harness/search/fuzz/symptoms.h"

namespace harness {
namespace {

// The earlier names that `failure` may have in this run, the narrowest first. A wildcard may fit many, so only a few.
std::vector<Needs> expected_needs(FailureClass failure, const RunEffects& run, const EarlierFindings& earlier) {
  constexpr size_t kMaxTried = 3;
  std::set<Needs> possible = {{}};
  for (const Need& one : run.all()) {
    for (const Need& other : run.all()) {
      const bool has_role = one.kind == Need::Kind::kRole || other.kind == Need::Kind::kRole;
      if (!has_role && (one == other || !one.is_place() || !other.is_place())) possible.insert({one, other});
    }
  }
  const std::vector<Need> roles = run.of_kind(Need::Kind::kRole);
  for (const Needs& faults : std::set(possible)) {
    for (const auto& [one, other] : std::views::cartesian_product(roles, roles)) {
      Needs needs = faults;
      needs.insert({one, other});
      if (!faults.empty()) possible.insert(std::move(needs));
    }
  }
  std::vector<Needs> expected;
  for (const Needs& needs : possible) {
    failure.needs = needs;
    if (earlier.known.lists(to_text(failure)) ||
        std::ranges::any_of(earlier.found, std::bind_front(have_same_name, failure)))
      expected.push_back(needs);
  }
  std::ranges::stable_sort(expected, {}, [](const Needs& needs) {
    return std::pair(std::ranges::none_of(needs, &Need::is_place), needs.size());
  });
  expected.resize(std::min(expected.size(), kMaxTried));
  return expected;
}

std::pair<Naming, Needs> needs_of(Replays& replays, const Replay& run, const FailureClass& failure,
                                  const EarlierFindings& earlier) {
  for (const Needs& needs : expected_needs(failure, run.effects, earlier)) {
    if (Naming naming(replays, run, failure); naming.confirms(needs)) return {naming, needs};
  }
  Naming naming(replays, run, failure);
  const Needs needs = naming.find_needs();
  return {naming, needs};
}

// What is left of `run` for other bugs. A disconnection may have stood in for faults of other kinds, or be the tour.
Experiment rest_of(const Replay& run, Needs needs, const Naming& naming) {
  const auto is_role = [](const Need& need) { return need.kind == Need::Kind::kRole; };
  const Needs roles(std::from_range, needs | std::views::filter(is_role));
  std::erase_if(needs, is_role);
  if (needs.empty()) return run.experiment();
  const Need& narrowest = *needs.rbegin();
  const bool is_of_roles = !roles.empty() && narrowest.kind <= Need::Kind::kDiskError;
  Experiment rest = is_of_roles ? run.effects.without(narrowest, roles) : run.effects.without({narrowest});
  if (narrowest.kind <= Need::Kind::kAway) rest = rest.without_lines(naming.culprits());
  if (rest == run.experiment()) rest.has_tour = false;
  return rest;
}

}  // namespace

std::vector<NamedFinding> findings_of(Replays& replays, const EarlierFindings& earlier) {
  std::vector<NamedFinding> findings;
  const auto add = [&](const FailureClass& failure, const Replay& run) {
    if (std::ranges::none_of(findings, std::bind_front(have_same_name, failure), &NamedFinding::failure))
      findings.push_back({failure, run.experiment().applied_to(replays.settings())});
  };
  const auto has_new_finding = [&] {
    return !std::ranges::all_of(findings, std::bind_front(&KnownFindings::has, &earlier.known), &NamedFinding::failure);
  };
  std::vector<const Replay*> runs = {&replays.original()};
  const auto name = [&](const FailureClass& failure, const Replay& run) {
    const auto [naming, needs] = needs_of(replays, run, failure, earlier);
    FailureClass named = *naming.smallest().failure_like(failure);
    named.needs = needs;
    add(named, naming.smallest());
    if (has_new_finding()) return;
    const Replay& rest = replays.of(rest_of(run, needs, naming));
    if (!rest.is_complete) add(failure, run);
    if (!std::ranges::contains(runs, &rest)) runs.push_back(&rest);
  };
  for (size_t next = 0; next < runs.size() && !has_new_finding(); ++next) {
    const Replay& run = *runs[next];
    const std::vector<FailureClass> failures = leading_failures(run.failures);
    for (const FailureClass& failure : failures) {
      if (!failure.symptom) add(failure, run);
    }
    for (const FailureClass& failure : failures) {
      if (failure.symptom) name(failure, run);
    }
    for (const FailureClass& failure : unexplained_failures(run.failures)) {
      if (!has_new_finding()) name(failure, run);
    }
  }
  return findings;
}

bool has_effects_of(const FailureClass& name, const RunSettings& settings, const Played& played) {
  return name.needs && RunEffects(Experiment::of(settings), settings, played).has_all(*name.needs);
}

FailureClass with_needs(const FailureClass& failure, const RunSettings& run, const System& system) {
  if (failure.needs || !symptom_of(failure)) return failure;
  const auto played = play(run, system);
  if (!played) return failure;
  FailureClass named = failure;
  named.symptom = Symptom::kOther;
  Replays replays(run, system, *played);
  if (replays.original().failure_like(named) == nullptr) return failure;
  named.needs = Naming(replays, replays.original(), named).find_needs();
  return Signals::interrupted() ? failure : named;
}

NamedFinding with_needed_faults(const RunSettings& run, const FailureClass& name, const System& system) {
  if (!name.symptom) return {name, run};
  const auto played = play(run, system);
  if (!played) return {name, run};
  Replays replays(run, system, *played);
  std::vector<NamedFinding> findings = findings_of(replays);
  auto same = std::ranges::find_if(findings, std::bind_front(have_same_name, name), &NamedFinding::failure);
  if (same == findings.end())
    same = std::ranges::find_if(findings, std::bind_front(have_same_symptom, name), &NamedFinding::failure);
  if (same == findings.end()) return {name, run};
  same->failure.needs = name.needs;
  return *same;
}

}  // namespace harness
