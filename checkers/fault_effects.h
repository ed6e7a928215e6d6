// Did the faults of a run do anything? A run whose faults had no effect shows less than its command line suggests.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace checkers {

struct History;
struct Result;
struct Trial;

// Measurements, as fields of the value of a fault's `done` record.
inline constexpr std::string_view kStoppedProcesses = "stopped_processes";
inline constexpr std::string_view kKilledProcesses = "killed_processes";
inline constexpr std::string_view kLostBytes = "lost_bytes";
inline constexpr std::string_view kChangedClocks = "changed_clocks";
// These two are known only when the fault is over, and stand in the record that ends it.
inline constexpr std::string_view kDroppedPackets = "dropped_packets";
inline constexpr std::string_view kLostReplies = "lost_replies";

struct FaultEffects {
  struct Idle {
    int64_t event = 0;  // index of the record with the measurement
    std::string text;   // "pause of n2 at 1.204 s: no processes stopped"
  };
  struct Total {
    std::string_view field;  // kStoppedProcesses
    std::string_view words;  // "processes stopped"
    int64_t count = 0;
  };
  int64_t measured = 0;       // faults
  int64_t unmeasured = 0;     // faults of which the history has no measurement
  std::vector<Idle> idle;     // the measured faults that had no effect
  std::vector<Total> totals;  // of each measurement that occurs

  bool none_had_any() const { return measured > 0 && unmeasured == 0 && static_cast<int64_t>(idle.size()) == measured; }
};

// A fault had an effect if what it aims at was measured above 0: a wiped disk that was empty had none, although its
// node was killed. Partitions that replace each other without a heal count as one.
FaultEffects fault_effects(const History& history);

// As a row of the table of checkers. Its verdict is `reported`, so it never changes that of the run.
bool has_measured_faults(const Trial& trial);
Result check_fault_effects(const Trial& trial);

}  // namespace checkers
