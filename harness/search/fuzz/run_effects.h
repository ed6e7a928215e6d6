// What the faults of a database's run did, in the words that the names of findings use, and how to replay the run
// without some of these effects (docs/guides/nightly.md).
#pragma once

#include <set>
#include <string>
#include <vector>

#include "harness/hosts/injector/file_effect.h"
#include "harness/search/fuzz/play.h"

namespace harness {

using EffectNames = std::set<std::string>;

inline constexpr char kRestartEffect[] = "restart", kShutdownEffect[] = "shutdown", kPowerEffect[] = "power loss",
                      kTornEffect[] = "torn writes", kDiskErrorEffect[] = "disk error", kSlowDiskEffect[] = "slow disk",
                      kStallEffect[] = "stall", kDisconnectionEffect[] = "disconnection";

enum class EffectKind {
  kOfLines,     // that of some lines of the schedule, such as "stall"; it goes with them
  kOfRestart,   // a restart, or how it came about: a shutdown, a power loss, torn writes
  kCrashPoint,  // "kill after rename new": the node's last change to its files
  kUnsynced,    // "unsynced write to log"
  kFailedCall,  // "failed sync of log"
};
EffectKind kind_of_effect(const std::string& name);
// Whether the effect has a file or a crash point, and so points to one place in the store's code.
inline bool names_a_place(const std::string& name) { return kind_of_effect(name) > EffectKind::kOfRestart; }

std::string name_of_effect(const FileEffect& effect);
std::string effect_of_line(const nemesis::FaultEvent& line);  // empty if it only ends a fault
std::string to_needs(const EffectNames& names);               // "disconnection and restart", or "no fault"
EffectNames effects_named(const std::string& needs);          // the reverse

// The faults of a replay, and the effects on files that they are kept from having.
struct Experiment {
  std::vector<nemesis::FaultEvent> faults;
  EffectNames spared = {};
  friend bool operator==(const Experiment&, const Experiment&) = default;
};

class RunEffects {
 public:
  // `played` is the run of `experiment` under `settings`.
  RunEffects(Experiment experiment, const RunSettings& settings, const Played& played);

  const Experiment& experiment() const { return experiment_; }
  const std::vector<std::string>& names() const { return names_; }  // in the order of their last occurrences
  std::vector<std::string> of_kind(EffectKind kind) const;
  bool has(const std::string& name) const;
  bool has_all(const EffectNames& names) const;
  // The same, for a replay that was to remove it. A node that has been idle since its last change is at no crash point.
  bool still_has(const std::string& name) const;

  // Where a crash goes that must miss its crash point. Both are clearly later.
  enum class Moved { kAfterAnswer, kToFixedTime };
  // What else these effects imply stays: a power cut becomes a kill, and so does an exit on a failing disk.
  Experiment without(const EffectNames& names, Moved moved = Moved::kAfterAnswer) const;
  // Nodes that were down or paused are cut off from everybody instead.
  Experiment with_disconnections() const;

 private:
  struct Crash {
    size_t line = 0;
    Millis at{0};
    std::string point;
    bool is_exact = false;  // the node was stopped at a call, or during one
  };

  void add(const std::string& name);
  void add_crash(const checkers::Event& record, Millis at, const FileEffect& end);
  void move(const Crash& crash, Moved moved, std::vector<nemesis::FaultEvent>& faults) const;

  Experiment experiment_;
  Millis end_;  // of the schedule
  std::vector<std::string> nodes_, names_;
  std::vector<Crash> crashes_;
  std::vector<nemesis::FaultEvent> exits_;    // a kill for each exit that the harness had not asked for
  std::vector<nemesis::FaultEvent> outages_;  // the kills, pauses and their ends, as they took place
};

}  // namespace harness
