// The crash points and assertions that seeds of a database have reached, although its calibration did not: a compaction
// that comes only after many writes, for example. Later seeds repeat those runs, with a fault there (origin.h).
#pragma once

#include <map>
#include <string>
#include <vector>

#include "harness/search/fuzz/ageing.h"
#include "harness/search/fuzz/moments.h"
#include "harness/search/fuzz/origin.h"

namespace harness {

class SearchMemory {
 public:
  SearchMemory(const SwarmFrame& frame, const SearchStrategy& strategy);

  void learn(uint64_t seed, const SeedOrigin& origin, const std::vector<RunMoment>& moments);
  // The origin for this seed, which is empty if the seed is independent. It depends only on the earlier calls.
  SeedOrigin choose(uint64_t seed);

 private:
  struct Kind {
    SeedOrigin origin;  // of the run that reaches it soonest
    uint64_t seed = 0;
    std::optional<RunMoment> moment;
    size_t turns = 0;  // seeds that have injected a fault there
  };
  const std::vector<nemesis::FaultEvent::Action>& faults_at(const RunMoment& moment) const {
    return moment.point ? crashes_ : faults_;
  }
  bool is_late(const RunMoment& moment) const;  // whether only an old store makes its call

  std::shared_ptr<const Ageing> ageing_;
  std::vector<std::string> nodes_;
  std::vector<nemesis::FaultEvent::Action> crashes_, faults_;  // that the search may use at a call; at other moments
  std::map<std::string, Kind> kinds_;
  int independent_seeds_ = 0;  // since the last other one
};

}  // namespace harness
