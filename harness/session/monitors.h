// Connects the steps of Maelstrom's nodes to a run's invariants and its scenario (docs/guides/scenarios.md).
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "harness/session/invariants.h"
#include "harness/session/scenario.h"

namespace harness {

class Monitors {
 public:
  // Create this before the nodes start.
  Monitors(const Session& session, const System& system, maelstrom::Cluster& cluster);
  ~Monitors() { cluster_.after_step = nullptr; }
  Monitors(const Monitors&) = delete;
  Monitors& operator=(const Monitors&) = delete;

  void before_main_phase();
  void after_main_phase();
  void finish();

 private:
  void show(const maelstrom::Step& step);

  const Session& session_;
  const System& system_;
  maelstrom::Cluster& cluster_;
  std::vector<maelstrom::Step> early_;  // the steps before the history's time 0, which are shown at that time
  std::map<std::string, std::string> last_states_;  // by node: that of the last step that was shown
  std::optional<Invariants> invariants_;
  std::optional<Scenario> scenario_;
};

}  // namespace harness
