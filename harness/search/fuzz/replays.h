// Replays one run with other faults, and remembers the results.
#pragma once

#include <list>
#include <vector>

#include "harness/search/fuzz/stand_ins.h"

namespace harness {

struct Replay {
  RunEffects effects;
  StandIns stand_ins;
  std::vector<FailureClass> failures;  // with their symptoms
  bool is_complete = false;            // else it ended with an error, and shows nothing
  bool has_toured = false;

  const Experiment& experiment() const { return effects.experiment(); }
  const FailureClass* failure_like(const FailureClass& failure) const;  // the first with its symptom, or null
};

class Replays {
 public:
  // `played` is the run of `settings`, which must outlive this object.
  Replays(const RunSettings& settings, const System& system, const Played& played);

  const RunSettings& settings() const { return settings_; }
  const Replay& original() const { return results_.front(); }
  // A correct store must pass every replay, so faults that need the missing ones are left out too.
  const Replay& of(Experiment experiment);
  uint64_t work() const { return work_; }  // the sum of Played::events of the replays so far

 private:
  const Replay& add(const Experiment& experiment, const Played* played);

  const RunSettings& settings_;
  const System& system_;
  std::list<Replay> results_;
  uint64_t work_ = 0;
};

}  // namespace harness
