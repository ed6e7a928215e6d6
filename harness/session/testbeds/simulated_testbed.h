// A testbed in the simulated world (harness/simulation/world/). Its nodes are either the built-in store, run in this
// process, or external programs that speak Maelstrom's protocol (maelstrom_testbed.h).
#pragma once

#include <expected>
#include <filesystem>
#include <memory>
#include <string>

#include "harness/session/run_error.h"
#include "harness/session/testbeds/testbed.h"
#include "harness/settings/settings.h"
#include "harness/simulation/world/simulation.h"

namespace harness {

class SimulatedTestbed : public Testbed {
 public:
  // Call this function once, before the nodes start. External programs write their logs to `directory`, and built-in
  // nodes write their change logs there. If `directory` is empty, nothing is written.
  std::expected<void, RunError> attach(const RunSettings& settings, const std::filesystem::path& directory,
                                       OnExit on_exit);

  Environment environment() override { return simulation().environment(); }
  bool over_budget() const override { return simulation().over_budget(); }
  std::optional<uint64_t> trace_hash() const override { return world().queue().hash(); }
  void after_phases() override { simulation().finish_long_exchanges(); }
  std::vector<checkers::NodeExit> broken_rules() const override { return simulation().broken_contracts(); }
  Work work() const override;

 protected:
  sim::World& world() const { return simulation().world(); }

 private:
  virtual sim::Simulation& simulation() const = 0;
  virtual std::expected<void, RunError> log_to(const std::filesystem::path& directory) = 0;
};

std::unique_ptr<SimulatedTestbed> make_built_in_testbed(const RunSettings& settings);

}  // namespace harness
