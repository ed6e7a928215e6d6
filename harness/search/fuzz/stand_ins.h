// To the other nodes, one that is down, slow or stuck on its disk is just unreachable. So naming tries a disconnection
// in the place of such a fault.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "harness/search/fuzz/run_effects.h"

namespace harness {

class StandIns {
 public:
  // `played` is the run of `experiment` under `settings`. It shows when each fault took effect, and on which nodes.
  StandIns(const Experiment& experiment, const RunSettings& settings, const Played& played);

  // Replays in which the victims of this line are cut off instead: for the same time, and then for longer times. There
  // are none if the line had no victims, or the store has one node.
  std::vector<Experiment> of(const nemesis::FaultEvent& line) const;

 private:
  struct Absence {
    nemesis::FaultEvent line;
    Millis from{0}, to{0};
    std::vector<std::string> nodes;
    std::vector<nemesis::Cut> cuts;
  };

  void add(const checkers::Event& record, Millis at);
  Experiment with(const Absence& absence) const;

  Experiment experiment_;
  std::vector<std::string> nodes_;
  Millis election_;
  std::vector<Absence> absences_;
  std::map<Millis, std::vector<nemesis::Cut>> cuts_;  // those of the run's own partitions, from each time on
};

}  // namespace harness
