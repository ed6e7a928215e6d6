#include "harness/search/fuzz/memory.h"

#include <algorithm>

#include "harness/search/fuzz/crash_sites.h"
#include "harness/search/fuzz/strategy.h"

namespace harness {
namespace {

constexpr size_t kMaxKinds = 10'000;
constexpr size_t kKeptOfEachKind = 3;
constexpr int kTurnsOfEachRun = 3;  // then another run that has shown the kind takes its place
constexpr size_t kMaxBranches = 3;  // each makes the beginning that has to be replayed longer
constexpr Millis kSameMoment{50};   // a program often logs many lines about one event
constexpr uint64_t kContinuingOneIn = 4;

// Logs have far more kinds than the other sources, so the sources take turns.
constexpr RunMoment::Source kSourceOfTurn[] = {RunMoment::Source::kCall, RunMoment::Source::kAssertion,
                                               RunMoment::Source::kCall, RunMoment::Source::kLogLine};

}  // namespace

// A kind that one seed in a hundred shows gets ten times the turns of one that all show.
double SearchMemory::Kind::commonness() const {
  const auto next = static_cast<double>(turns + 1);
  return static_cast<double>(seeds) * next * next;
}

SearchMemory::SearchMemory(const SwarmFrame& frame, const SearchStrategy& strategy)
    : frame_(frame), strategy_(strategy) {
  using enum nemesis::FaultEvent::Action;
  const RunSettings usual = strategy.sample(frame, {{"sim", ""}}).value_or(simulated_run(strategy.system()));
  nodes_ = node_names(usual.nodes);
  faults_ = crashes_ = survivable_crashes(frame, usual);
  if (allows(frame, "pause") && usual.nodes > 1) faults_.push_back(kPause);
  if (allows(frame, "partition") && usual.nodes > 1) faults_.push_back(kPartition);
  // Independent seeds crash at these anyway.
  for (const nemesis::CrashSite& site : frame.pace.crash_sites) kinds_[goal_of(site)].turns = 1;
}

void SearchMemory::learn(uint64_t seed, const SeedOrigin& origin, const std::vector<RunMoment>& moments,
                         const SearchCoverage& reached) {
  for (const RunMoment& moment : moments) {
    if ((moment.point ? crashes_ : faults_).empty() || (kinds_.size() >= kMaxKinds && !kinds_.contains(moment.kind)))
      continue;
    Kind& kind = kinds_[moment.kind];
    ++kind.seeds;
    if (origin.size() >= kMaxBranches) continue;
    std::erase_if(kind.kept, [](const Kept& each) { return each.turns >= kTurnsOfEachRun; });
    kind.kept.push_back({origin, seed, moment});
    std::ranges::stable_sort(kind.kept, {}, [](const Kept& each) { return each.moment.at; });  // the cheapest first
    if (kind.kept.size() > kKeptOfEachKind) kind.kept.pop_back();
  }
  for (const auto& [goal, times] : reached) {
    const auto kind = kinds_.find(goal);
    if (kind != kinds_.end() && !kind->second.kept.empty() && kind->second.kept.front().moment.point)
      kind->second.turns += times;
  }
}

SeedOrigin SearchMemory::choose(uint64_t seed) {
  if (seed % kContinuingOneIn != 0 || kinds_.empty() || !can_be_continued(draw_swarm(frame_, strategy_, seed)))
    return {};
  const RunMoment::Source wanted = kSourceOfTurn[seed / kContinuingOneIn % std::size(kSourceOfTurn)];
  const auto rank = [wanted](const auto& each) {
    const Kind& kind = each.second;
    return std::tuple(kind.kept.empty(), !kind.kept.empty() && kind.kept.front().moment.source != wanted,
                      kind.commonness());
  };
  Kind& rarest = std::ranges::min_element(kinds_, {}, rank)->second;
  if (rarest.kept.empty()) return {};
  Kept& kept = *std::ranges::min_element(rarest.kept, {}, &Kept::turns);
  ++kept.turns;
  count_turn(kept);
  workloads::Random random(seed);
  SeedOrigin origin = kept.origin;
  origin.push_back({kept.seed, fault_at(kept.moment, rarest, random)});
  return origin;
}

void SearchMemory::count_turn(const Kept& chosen) {
  const auto is_same = [&chosen](const Kept& each) {
    if (each.moment.point || chosen.moment.point) return &each == &chosen;
    return each.seed == chosen.seed && each.moment.node == chosen.moment.node &&
           abs(each.moment.at - chosen.moment.at) <= kSameMoment;
  };
  for (auto& [name, kind] : kinds_) kind.turns += std::ranges::any_of(kind.kept, is_same) ? 1 : 0;
}

// A power cut undoes an unsynced removal or truncation, and so hides what a kill shows. At each call the two take
// turns, and the kill comes first, because independent seeds prefer power cuts.
nemesis::FaultEvent SearchMemory::fault_at(const RunMoment& moment, Kind& kind, workloads::Random& random) const {
  const auto action = moment.point ? crashes_[kind.crashes++ % crashes_.size()] : one_of(faults_, random);
  nemesis::FaultEvent fault = nemesis::event_of(moment.at, action, {moment.node});
  fault.point = moment.point;
  if (fault.action == nemesis::FaultEvent::Action::kPartition) {
    fault.nodes.clear();
    fault.shape = "isolate-one";
    nemesis::take_aim(fault, "isolate-one", moment.node, nodes_);
  } else if (nemesis::kills(fault.action) && !moment.is_in_recovery && random.chance(50)) {
    fault.nodes = nodes_;  // other replicas would hide what one node loses
  }
  return fault;
}

}  // namespace harness
