// Finds the faults that one symptom of a run needs. It first removes faults, and then weakens those that are left, in
// one fixed order, so that a bug gets the same name from every seed. Each replay that still fails replaces the run.
#pragma once

#include <vector>

#include "harness/search/fuzz/replays.h"

namespace harness {

class Naming {
 public:
  // `run` shows `failure`.
  Naming(Replays& replays, const Replay& run, FailureClass failure);

  // Whether the failure needs just these faults. That the run has them does not prove it. This takes a replay or two.
  // Call either this or find_needs(), once.
  bool confirms(const Needs& needs);
  Needs find_needs();

  // The smallest replay so far that a schedule can express.
  const Replay& smallest() const { return plain_ != nullptr ? *plain_ : *run_; }
  // The faults of the first run that find_needs() could not remove.
  const std::vector<nemesis::FaultEvent>& culprits() const { return culprits_; }

 private:
  bool has(Need::Kind kind) const { return run_->effects.has({kind}); }
  std::vector<nemesis::FaultEvent> faults() const;  // without the lines that end them

  bool fails(const Experiment& experiment) { return replays_.of(experiment).failure_like(failure_) != nullptr; }
  bool adopts(Experiment experiment, const Needs& removed = {});
  bool fails_without(const Needs& effects);
  bool fails_nearby_without(const Needs& effects);

  void shorten();
  void remove_faults();
  void disconnect_instead(Need::Kind kind);
  void weaken_faults();
  std::optional<Need> needed_place(Need::Kind kind);
  bool breaks_without(const Need& place);
  bool shifts_crashes(const Need& place, const std::vector<Need>& points);

  Replays& replays_;
  const Replay *run_, *plain_ = nullptr;
  const FailureClass failure_;
  std::vector<nemesis::FaultEvent> culprits_;
  bool needs_tour_ = false;
};

}  // namespace harness
