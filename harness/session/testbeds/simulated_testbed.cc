#include "harness/session/testbeds/simulated_testbed.h"

#include <fstream>
#include <utility>

#include "harness/base/system_calls.h"
#include "harness/dynamo/system/settings.h"

namespace harness {
namespace {

class DynamoTestbed : public SimulatedTestbed {
 public:
  explicit DynamoTestbed(const RunSettings& settings) {
    sim::WorldSetup setup = sim::world_setup(settings);
    setup.budget.emplace();
    // Students' plug-ins are checked only by what clients see.
    setup.audited = settings.cluster.dynamo.plugin_file.empty();
    simulation_ = std::make_unique<sim::Simulation>(setup, settings.nodes + settings.cluster.spares);
  }

  std::vector<checkers::Event> closing_events() override {
    for (std::ofstream& log : changes_) log.flush();  // the report reads these logs next
    return {};
  }
  void watch_disks(const std::function<void(const node::Persist&)>& watcher) override { world().watch_disks(watcher); }

 private:
  sim::Simulation& simulation() const override { return *simulation_; }

  // Real nodes write their logs themselves.
  std::expected<void, RunError> log_to(const std::filesystem::path& directory) override {
    for (int node = 0; node < world().size(); ++node) {
      const auto path = directory / (sim::World::name(node) + ".changes");
      changes_.emplace_back(path, std::ios::binary);
      if (!changes_.back())
        return std::unexpected(RunError{kHarnessFailed, errno_text("cannot write " + path.string())});
    }
    world().log_changes([this](int node, std::string_view bytes) { changes_[static_cast<size_t>(node)] << bytes; });
    world().log_lines([this, directory](int node, const std::string& line) {
      const std::string name = sim::World::name(node);
      std::ofstream(directory / (name + ".log"), std::ios::app) << line << '\n';  // nodes log a few lines in a run
      on_output(name);
    });
    return {};
  }

  std::vector<std::ofstream> changes_;           // the change log of each node
  std::unique_ptr<sim::Simulation> simulation_;  // declared after changes_, because it writes to those streams
};

}  // namespace

std::unique_ptr<SimulatedTestbed> make_built_in_testbed(const RunSettings& settings) {
  return std::make_unique<DynamoTestbed>(settings);
}

std::expected<void, RunError> SimulatedTestbed::attach(const RunSettings& settings,
                                                       const std::filesystem::path& directory, OnExit on_exit) {
  simulation().on_exit(std::move(on_exit));
  if (!settings.trace.empty()) world().queue().trace([this](const std::string& line) { trace_ << line << '\n'; });
  if (directory.empty()) return {};
  std::error_code ignored;  // a folder that is missing is noticed when its files are opened
  std::filesystem::create_directory(directory, ignored);
  return log_to(directory);
}

Testbed::Work SimulatedTestbed::work() const {
  const auto& budget = world().budget();
  return {.events = world().events(), .budget_used = budget ? budget->most_used() : 0};
}

}  // namespace harness
