// What a search of a database has learnt from its seeds: where each kind of moment can be reached again. It chooses the
// moments that later seeds continue from (origin.h).
#pragma once

#include <map>
#include <string>
#include <vector>

#include "harness/search/fuzz/coverage.h"
#include "harness/search/fuzz/moments.h"
#include "harness/search/fuzz/origin.h"

namespace harness {

class SearchMemory {
 public:
  SearchMemory(const SwarmFrame& frame, const SearchStrategy& strategy);

  void learn(uint64_t seed, const SeedOrigin& origin, const std::vector<RunMoment>& moments,
             const SearchCoverage& reached);
  // The origin for this seed, which is empty if the seed is independent. It depends only on the earlier calls.
  SeedOrigin choose(uint64_t seed);

 private:
  struct Kept {
    SeedOrigin origin;  // of the run
    uint64_t seed = 0;
    RunMoment moment;
    int turns = 0;
  };
  struct Kind {
    int64_t seeds = 0;   // that have shown it
    int64_t turns = 0;   // seeds that have injected a fault there
    size_t crashes = 0;  // seeds that have continued from it with a crash at its call
    std::vector<Kept> kept;

    double commonness() const;
  };
  void count_turn(const Kept& chosen);
  nemesis::FaultEvent fault_at(const RunMoment& moment, Kind& kind, workloads::Random& random) const;

  const SwarmFrame& frame_;
  const SearchStrategy& strategy_;
  std::vector<std::string> nodes_;
  std::vector<nemesis::FaultEvent::Action> crashes_, faults_;  // that the search may use at a call; at other moments
  std::map<std::string, Kind> kinds_;
};

}  // namespace harness
