// What a nemesis attacks: the hosts of a cluster, real or simulated.
#pragma once

#include <cstdint>
#include <expected>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "nemesis/action.h"

namespace nemesis {

// Counters of what an action really did, such as {"stopped_processes", 7}. Histories use the same names
// (checkers/cluster/fault_effects.h). A counter is 0 if the action had nothing to do. A fault that lasts reports its
// counters when it is undone.
using Measurements = std::map<std::string, uint64_t>;
using Applied = std::expected<Measurements, std::string>;

class FaultTarget {
 public:
  using Status = std::expected<void, std::string>;  // the error says what failed, for people

  virtual ~FaultTarget() = default;

  // Why these hosts cannot do the action; empty if they can.
  virtual std::string why_not(FaultEvent::Action action) const = 0;

  // Carries out the event, and returns once its effect is in force. An event that finds nothing to do (a pause of a
  // dead node, a restart of a live one) succeeds, so any subset of a schedule is legal.
  virtual Applied apply(const FaultEvent& event) = 0;
  Applied apply_to(FaultEvent::Action action, std::vector<std::string> nodes = {}) {
    return apply(event_of(Millis(0), action, std::move(nodes)));
  }

  // Returns and resets the counters of faults that took effect only after apply() had returned. No action undoes these
  // faults, so their counters cannot be reported any other way.
  virtual Measurements take_late_measurements() { return {}; }
};

}  // namespace nemesis
