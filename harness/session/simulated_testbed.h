// A testbed in the simulated world (harness/sim/). Its nodes are either the built-in store, run in this process, or
// external programs that speak Maelstrom's protocol (maelstrom_testbed.h).
#pragma once

#include <filesystem>
#include <memory>
#include <string>
#include <tl/expected.hpp>

#include "harness/maelstrom/cluster.h"
#include "harness/session/run_error.h"
#include "harness/session/testbed.h"
#include "harness/sim/simulation.h"

namespace harness {

class SimulatedTestbed : public Testbed {
 public:
  // External programs write their logs to `directory`, and built-in nodes write their change logs there. If `directory`
  // is empty, nothing is written.
  static tl::expected<std::unique_ptr<SimulatedTestbed>, RunError> create(const RunSettings& settings,
                                                                          const System& system,
                                                                          const std::filesystem::path& directory,
                                                                          OnExit on_exit);

  Environment environment() override { return simulation().environment(); }
  bool over_budget() const override { return simulation().over_budget(); }
  std::optional<uint64_t> trace_hash() const override { return world().queue().hash(); }
  void after_phases() override { simulation().finish_long_exchanges(); }
  std::vector<checkers::NodeExit> broken_rules() const override { return simulation().broken_contracts(); }

  sim::World& world() const { return simulation().world(); }
  virtual maelstrom::Cluster* programs() { return nullptr; }  // null for built-in nodes
  // Describes which message limit the external programs have exceeded: the limit for the whole run, or the limit for
  // one step. Returns "" if they exceeded none, or if the nodes are the built-in store.
  virtual std::string runaway() const { return ""; }

 private:
  virtual sim::Simulation& simulation() const = 0;
  virtual tl::expected<void, RunError> log_to(const std::filesystem::path& directory) = 0;
};

}  // namespace harness
