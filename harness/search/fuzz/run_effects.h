// What the faults of a run did, and how to replay the run with fewer or weaker ones.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "harness/hosts/injector/file_effect.h"
#include "harness/search/fuzz/play.h"

namespace harness {

Need need_of(const FileEffect& effect);
std::optional<Need> need_of(const nemesis::FaultEvent& line);  // nothing if it only ends a fault

// What a replay changes in the settings of a run.
struct Experiment {
  std::vector<nemesis::FaultEvent> faults;
  Millis length{0};  // its time limit
  bool has_tour = false;
  Needs spared = {};  // the effects on files that the faults are kept from having

  static Experiment of(const RunSettings& settings);
  RunSettings applied_to(RunSettings settings) const;  // except for `spared`
  Experiment without_lines(const std::vector<nemesis::FaultEvent>& lines) const;
  Experiment ending_at(Millis end) const;
  Experiment shifted(Millis by) const;
  friend bool operator==(const Experiment&, const Experiment&) = default;
};
checkers::Value to_value(const Experiment& experiment);  // without `spared`
Experiment experiment_in(const checkers::Value& value);

class RunEffects {
 public:
  // `played` is the run of `experiment` under `settings`.
  RunEffects(Experiment experiment, const RunSettings& settings, const Played& played);

  const Experiment& experiment() const { return experiment_; }
  const std::vector<Need>& all() const { return effects_; }  // in the order of their last occurrences
  std::vector<Need> of_kind(Need::Kind kind) const;
  bool has(const Need& need) const;
  bool has_all(const Needs& needs) const;
  // The same, for a replay that was to remove it. A node that has been idle since its last change is at no crash point.
  bool still_has(const Need& need) const;
  Needs beyond(const Needs& needs) const;  // the effects that are neither among `needs` nor implied by them

  // Where a crash goes that must miss its crash point. Both are clearly later.
  enum class Moved { kAfterAnswer, kToFixedTime };
  // What else these effects imply stays: a power cut becomes a kill, and so does an exit on a failing disk.
  Experiment without(const Needs& needs, Moved moved = Moved::kAfterAnswer) const;
  // Spares these roles the faults of one kind, and keeps all others.
  Experiment without(const Need& fault, const Needs& roles) const;

 private:
  struct Crash {
    size_t line = 0;
    Millis at{0};
    Need point;
    bool is_exact = false;  // the node was stopped at a call, or during one
  };

  void add(const Need& effect);
  std::optional<Need> role_of(const std::string& node) const;
  void spare_roles(const Needs& roles, const std::optional<Need>& only, Experiment& rest) const;
  void add_crash(const checkers::Event& record, Millis at, const FileEffect& end);
  void move(const Crash& crash, Moved moved, std::vector<nemesis::FaultEvent>& faults) const;

  Experiment experiment_;
  std::map<std::string, std::string> programs_by_node_;  // as in ClusterSettings
  std::vector<Need> effects_;
  std::vector<Crash> crashes_;
  std::vector<nemesis::FaultEvent> exits_;  // a kill for each exit that the harness had not asked for
};

// Whether `line` may have caused this record of a fault, which came at `at` in the time of the schedule.
bool may_have_caused(const nemesis::FaultEvent& line, const checkers::Event& record, Millis at);
Millis time_in_schedule(checkers::Nanos time, const RunSettings& settings);

}  // namespace harness
