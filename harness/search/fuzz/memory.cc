#include "harness/search/fuzz/memory.h"

#include "harness/search/fuzz/calibration.h"
#include "harness/search/fuzz/coverage.h"
#include "harness/search/fuzz/strategy.h"

namespace harness {

SearchMemory::SearchMemory(const SwarmFrame& frame, const SearchStrategy& strategy) : ageing_(frame.pace.ageing) {
  using enum nemesis::FaultEvent::Action;
  const RunSettings usual = strategy.sample(frame, {{"sim", ""}}).value_or(simulated_run(strategy.system()));
  nodes_ = nemesis_settings(usual).nodes;
  std::ranges::transform(survivable_crashes(frame, usual), std::back_inserter(crashes_), nemesis::main_action_of);
  faults_ = crashes_;
  if (allows(frame, "pause") && usual.nodes > 1) faults_.push_back(kPause);
  if (allows(frame, "partition") && usual.nodes > 1) faults_.push_back(kPartition);
  // Episodes crash at these anyway.
  for (const nemesis::CrashSite& site : frame.pace.crash_sites) kinds_[goal_of(site)].turns = crashes_.size();
}

void SearchMemory::learn(uint64_t seed, const SeedOrigin& origin, const std::vector<RunMoment>& moments) {
  constexpr size_t kMaxKinds = 10'000;
  constexpr size_t kMaxBranches = 3;
  for (const RunMoment& moment : moments) {
    if (origin.size() >= kMaxBranches || (kinds_.size() >= kMaxKinds && !kinds_.contains(moment.kind))) continue;
    Kind& kind = kinds_[moment.kind];
    if (!kind.moment || moment.at < kind.moment->at) kind = {origin, seed, moment, kind.turns};
  }
}

bool SearchMemory::is_late(const RunMoment& moment) const {
  return ageing_ && ageing_->age && moment.point && !moment.is_in_recovery &&
         ageing_->age->late_calls.contains({.is_after = false, .call = moment.point->call, .file = moment.point->file});
}

// Each moment gets each fault once. A power cut undoes an unsynced removal, and so hides what a kill shows. Late calls
// go first, because a search meets them only after many others.
SeedOrigin SearchMemory::choose(uint64_t seed) {
  constexpr int kIndependentInBetween = 3;
  if (++independent_seeds_ <= kIndependentInBetween) return {};
  const auto place = [this](const Kind& kind) { return std::pair(kind.turns, !is_late(*kind.moment)); };
  Kind* next = nullptr;
  for (auto& [name, kind] : kinds_) {
    const bool is_due = kind.moment && kind.turns < faults_at(*kind.moment).size();
    if (is_due && (next == nullptr || place(kind) < place(*next))) next = &kind;
  }
  if (next == nullptr) return {};
  independent_seeds_ = 0;
  const RunMoment& moment = *next->moment;
  nemesis::FaultEvent fault = nemesis::event_of(moment.at, faults_at(moment)[next->turns++], {moment.node});
  fault.point = moment.point;
  if (fault.action == nemesis::FaultEvent::Action::kPartition) {
    fault.nodes.clear();
    fault.shape = "isolate-one";
    nemesis::take_aim(fault, "isolate-one", moment.node, nodes_);
  } else if (nemesis::kills(fault.action) && !moment.is_in_recovery && workloads::Random(seed).chance(50)) {
    fault.nodes = nodes_;  // other replicas would hide what one node loses
  }
  SeedOrigin origin = next->origin;
  origin.push_back({next->seed, fault});
  return origin;
}

}  // namespace harness
