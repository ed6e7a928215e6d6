// A testbed in the simulated world (harness/sim/). Its nodes are either the built-in store, run in this process, or
// external programs that speak Maelstrom's protocol. External programs use this testbed even in real time, because the
// harness carries their messages.
#pragma once

#include <fstream>
#include <memory>
#include <string_view>
#include <tl/expected.hpp>

#include "harness/maelstrom/simulated.h"
#include "harness/session/run_error.h"
#include "harness/session/testbed.h"

namespace harness {

class SimulatedTestbed : public Testbed {
 public:
  // External programs write their logs to `directory`, and built-in nodes write their change logs there. If `directory`
  // is empty, nothing is written.
  static tl::expected<std::unique_ptr<SimulatedTestbed>, RunError> create(const RunSettings& settings,
                                                                          const System& system,
                                                                          const std::filesystem::path& directory,
                                                                          OnExit on_exit);
  SimulatedTestbed(const RunSettings& settings, const System& system, const std::filesystem::path& directory);

  Environment environment() override { return world_.simulation->environment(); }
  std::optional<std::string> last_words(const std::string& node) override;
  bool over_budget() const override { return world_.simulation->over_budget(); }
  std::string_view refusal() const override { return world_.cluster ? world_.cluster->refusal() : std::string_view(); }
  std::optional<uint64_t> trace_hash() const override { return world().queue().hash(); }
  const std::vector<maelstrom::Said>* said() const override { return programs() ? &programs()->said() : nullptr; }
  void after_phases() override { world_.simulation->finish_long_exchanges(); }
  std::vector<checkers::NodeExit> broken_rules() const override { return world_.simulation->broken_contracts(); }
  std::vector<checkers::Event> closing_events() override;

  sim::World& world() const { return world_.simulation->world(); }
  maelstrom::Cluster* programs() const { return world_.cluster.get(); }  // null for built-in nodes
  // Describes which message limit the external programs have exceeded: the limit for the whole run, or the limit for
  // one step. Returns "" if they exceeded none, or if the nodes are the built-in store.
  std::string runaway() const;

 private:
  tl::expected<void, RunError> log_changes(const std::filesystem::path& directory);

  const RunSettings& settings_;
  std::vector<std::ofstream> changes_;  // the change log of each node
  Simulated world_;                     // declared after changes_, because it writes to those streams
};

}  // namespace harness
