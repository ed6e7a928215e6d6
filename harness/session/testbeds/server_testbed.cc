#include "harness/session/testbeds/server_testbed.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "checkers/durability/recovery.h"
#include "checkers/operations.h"
#include "harness/base/printable.h"
#include "harness/base/scratch.h"
#include "harness/simulation/linux/server_hosts.h"
#include "harness/simulation/world/simulation.h"

namespace harness {
namespace {

// A denial explains no outage if its node went on to acknowledge writes, or if the time to recover was over by then.
bool may_explain_outage(const servers::ServerHosts::Denial& denial, const checkers::History& history) {
  if (denial.time > history.phase_time(checkers::kRecoveryLimit).value_or(checkers::Nanos::max())) return false;
  const checkers::Operations operations(history);
  return std::ranges::none_of(operations.all(), [&denial](const checkers::Operation& each) {
    const bool on_its_host = denial.process == each.node() || denial.process == storage_of(each.node());
    return each.ok() && each.f() != "read" && !each.final() && on_its_host &&
           each.start() > denial.time + servers::ServerHosts::kTimeToStumble;
  });
}

class ServerTestbed : public Testbed {
 public:
  ServerTestbed(const RunSettings& settings, const System& system, servers::Sandbox sandbox,
                servers::ServerHosts::Setup setup, std::unique_ptr<Scratch> scratch)
      : scratch_(std::move(scratch)),
        world_(queue_, sim::world_setup(settings)),
        hosts_(world_, std::move(sandbox), std::move(setup)),
        connector_(system.connector(hosts_, hosts_.hosts(), settings.cluster)),
        worker_(hosts_, world_) {
    add_logs_of(hosts_);
    assertions_ = hosts_.assertions();
    image_places_ = hosts_.image_places();
    data_folders_ = hosts_.data_folders();
    hosts_.on_output = [this](const std::string& name) { on_output(name); };
    world_.tracer = std::bind_front(&ServerTestbed::note, this);
  }

  Environment environment() override { return {world_, *connector_, hosts_, worker_, &hosts_}; }
  std::string_view refusal() const override { return world_.refusal(); }
  std::string withheld(const checkers::History& history) const override {
    for (const servers::ServerHosts::Denial& denial : hosts_.denials()) {
      if (may_explain_outage(denial, history)) return denial.process + " asked for " + denial.what;
    }
    return "";
  }
  std::string advice_for_failed_start() const override {
    return "\nIf the node starts without --sim, it may need something that the simulator lacks: see the simulator's "
           "messages (marked WORLD) in nodes/timeline.txt (docs/guides/simulated-stores.md)";
  }
  void observe(const NodeObserver& observer) override { hosts_.observe(observer); }
  void inspect(servers::Inspector& inspector) override { hosts_.inspect(inspector); }
  Work work() const override {
    return {.events = world_.work, .wrappers = world_.wrappers, .has_threads = world_.has_threads};
  }
  const FileGuard& guard() const override { return hosts_.guard(); }
  std::vector<ProtectedPath> protected_paths() const override { return hosts_.protected_paths(); }
  std::vector<Listening> listening(const std::string& node) const override {
    std::vector<Listening> found;
    for (const servers::Endpoint& each : hosts_.listening(node)) found.push_back({each.port, each.is_loopback()});
    return found;
  }
  std::expected<void, std::string> run_tar(size_t node, const std::vector<std::string>& arguments,
                                           const Fd& archive) override {
    return hosts_.run_tar(node, arguments, archive);
  }
  std::optional<uint64_t> trace_hash() const override { return queue_.hash(); }
  const std::vector<maelstrom::Said>* said() const override { return &said_; }

 private:
  void note(const std::string& who, const std::string& whom, std::string_view bytes) {
    constexpr size_t kMostKept = 64 << 20;  // of a longer trace only the start is compared with another
    if (kept_ > kMostKept && !trace_.is_open()) return;
    std::string line = "to " + whom + " " + std::string(bytes);
    kept_ += sizeof(maelstrom::Said) + line.size();
    if (trace_.is_open()) trace_ << fmt::format("{} {} {}\n", world_.time().count(), who, escaped(line));
    if (kept_ <= kMostKept) said_.push_back({world_.time(), who, std::move(line)});
  }

  const std::unique_ptr<Scratch> scratch_;
  std::vector<maelstrom::Said> said_;
  size_t kept_ = 0;
  sim::EventQueue queue_;
  servers::World world_;
  servers::ServerHosts hosts_;
  const std::unique_ptr<Connector> connector_;
  sim::PromptWorker worker_;
};

}  // namespace

std::expected<std::unique_ptr<Testbed>, RunError> make_server_testbed(const RunSettings& settings, const System& system,
                                                                      const std::filesystem::path& directory,
                                                                      const std::optional<GuardScope>& plan,
                                                                      Testbed::OnExit on_exit) {
  if (const std::string& why = vtime::why_unavailable(); !why.empty())
    return std::unexpected(RunError{kBadArguments, "--sim: " + why});
  auto scratch = directory.empty() ? std::make_unique<Scratch>("logs") : nullptr;
  servers::ServerHosts::Setup setup{
      .names = node_names(settings),
      .logs = scratch ? scratch->path() : directory,
      .disk_rules = faults::kDiskRulesByName.at(settings.disk_rules.empty() ? "linux" : settings.disk_rules),
      .limits = settings.cluster.limits,
      .recovery_time = std::chrono::ceil<std::chrono::seconds>(system.traits().starts_within),
      .on_exit = std::move(on_exit),
      .images = system.traits().images ? *system.traits().images : ImageSetup()};
  std::error_code ignored;  // a folder that is missing is noticed when its files are opened
  std::filesystem::create_directory(setup.logs, ignored);
  auto sandbox = servers::Sandbox::create(setup.names, plan, setup.images);
  if (!sandbox) return std::unexpected(RunError{kBadArguments, "--sim: " + sandbox.error()});
  return std::make_unique<ServerTestbed>(settings, system, std::move(*sandbox), std::move(setup), std::move(scratch));
}

}  // namespace harness
