#include "harness/session/simulated_testbed.h"

#include <utility>

#include "checkers/common/over_budget.h"
#include "harness/base/system_calls.h"

namespace harness {

tl::expected<std::unique_ptr<SimulatedTestbed>, RunError> SimulatedTestbed::create(
    const RunSettings& settings, const System& system, const std::filesystem::path& directory, OnExit on_exit) {
  std::error_code ignored;  // a folder that is missing is noticed when its files are opened
  if (!directory.empty()) std::filesystem::create_directory(directory, ignored);
  auto testbed = std::make_unique<SimulatedTestbed>(settings, system, directory);
  testbed->world_.simulation->on_exit(std::move(on_exit));
  if (auto opened = testbed->log_changes(directory); !opened) return tl::unexpected(opened.error());
  return testbed;
}

SimulatedTestbed::SimulatedTestbed(const RunSettings& settings, const System& system,
                                   const std::filesystem::path& directory)
    : settings_(settings), world_(make_simulated(settings, system, directory)) {
  if (!settings.trace.empty()) world().queue().trace([this](const std::string& line) { trace_ << line << '\n'; });
  if (!world_.cluster || directory.empty()) return;
  for (const Host& host : world_.simulation->environment().hosts.hosts())
    logs_[host.name] = directory / (host.name + ".log");
}

// Writes the change log of each simulated node to `directory`. Real nodes write their change logs themselves.
tl::expected<void, RunError> SimulatedTestbed::log_changes(const std::filesystem::path& directory) {
  if (world_.cluster || directory.empty()) return {};
  for (int node = 0; node < world().size(); ++node) {
    const auto path = directory / (sim::World::name(node) + ".changes");
    changes_.emplace_back(path, std::ios::binary);
    if (!changes_.back()) return tl::unexpected(RunError{kHarnessFailed, errno_text("cannot write " + path.string())});
  }
  world().log_changes([this](int node, std::string_view bytes) { changes_[static_cast<size_t>(node)] << bytes; });
  return {};
}

std::string SimulatedTestbed::runaway() const {
  if (!world_.cluster) return "";
  const auto& over = world().over_budget();
  return over ? std::string(checkers::kOverBudget) + over->what : world_.cluster->flood();
}

std::optional<std::string> SimulatedTestbed::last_words(const std::string& node) {
  if (!world_.cluster) return std::nullopt;
  return world_.cluster->last_words(node);
}

std::vector<checkers::Event> SimulatedTestbed::closing_events() {
  for (std::ofstream& log : changes_) log.flush();  // the report reads these logs next
  if (!world_.cluster) return {};
  return {messages_record(*world_.cluster, settings_.programs)};
}

}  // namespace harness
