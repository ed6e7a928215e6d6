#include "harness/session/testbeds/maelstrom_testbed.h"

#include <string_view>
#include <utility>

#include "checkers/cluster/messages.h"
#include "checkers/common/looks.h"
#include "checkers/findings/stored.h"
#include "harness/run/base/recorder.h"
#include "harness/simulation/maelstrom/cluster.h"

namespace harness {
namespace {

checkers::Map quorums_in_init(const RunSettings& settings) {
  if (!usage_of(data_of(settings)).has_tags) return {};
  const ClusterSettings& c = settings.cluster;
  return {{"n", c.replicas}, {"r", c.read_quorum}, {"w", c.write_quorum}, {"sloppy", c.mode() == Mode::kSloppy}};
}

maelstrom::Cluster::Setup programs_setup(const RunSettings& settings, const std::filesystem::path& logs,
                                         const FileGuard& guard) {
  const ProgramSettings& rules = settings.programs;
  return {.names = node_names(settings),
          .seed = settings.cluster.seed,
          .logs = logs,
          .pace = settings.sim ? maelstrom::on_virtual_time() : maelstrom::in_real_time(),
          .dialect = maelstrom::Dialect(settings.workload, rules.as_maelstrom,
                                        settings.cluster.storage == Storage::kDisk, rules.checks_failed_cas),
          .limits = settings.cluster.limits,
          .topology = rules.topology.empty() ? "total" : rules.topology,
          .delay = sim::world_setup(settings).network.delay,
          .init = quorums_in_init(settings),
          .enclosure = guard.enclosure()};
}

// Records how many messages were sent, and how many were allowed (checkers/cluster/messages.h).
checkers::Event messages_record(const maelstrom::Cluster& cluster, const ProgramSettings& settings) {
  checkers::Event event = nemesis_record(checkers::kMessagesRecord);
  event.fields = cluster.answers.fields();
  const auto set = [&event](std::string_view field, checkers::Value value) {
    event.value.set(std::string(field), std::move(value));
  };
  set(checkers::kServerMessages, static_cast<int64_t>(cluster.server_messages()));
  set(checkers::kClientMessages, static_cast<int64_t>(cluster.client_messages()));
  if (cluster.has_real_clocks && cluster.pace().is_repeatable()) set(maelstrom::kRealClocksField, true);
  if (settings.most_msgs_per_op > 0) set(checkers::kMostMessagesPerOperation, settings.most_msgs_per_op);
  if (settings.most_median_latency > Millis(0))
    set(checkers::kMostMedianLatency, int64_t{settings.most_median_latency.count()});
  if (settings.most_latency > Millis(0)) set(checkers::kMostLatency, int64_t{settings.most_latency.count()});
  return event;
}

class MaelstromTestbed : public SimulatedTestbed {
 public:
  MaelstromTestbed(const RunSettings& settings, const std::filesystem::path& logs, FileGuard guard)
      : settings_(settings.programs),
        guard_(std::move(guard)),
        cluster_(programs_setup(settings, logs, guard_)),
        simulation_(cluster_.simulate(sim::world_setup(settings))) {}

  std::optional<std::string> last_words(const std::string& node) override { return cluster_.last_words(node); }
  std::string_view refusal() const override { return cluster_.refusal(); }
  const std::vector<maelstrom::Said>* said() const override { return &cluster_.said(); }
  std::vector<checkers::Event> closing_events() override { return {messages_record(cluster_, settings_)}; }
  const FileGuard& guard() const override { return guard_; }
  maelstrom::Cluster* programs() override { return &cluster_; }
  std::string malformed_answer() const override { return cluster_.answers.malformed(); }
  Work work() const override {
    Work work = SimulatedTestbed::work();
    work.messages = cluster_.messages();
    return work;
  }
  std::string runaway() const override {
    const auto& over = world().over_budget();
    return over ? std::string(checkers::kOverBudget) + over->what : cluster_.flood();
  }

 private:
  sim::Simulation& simulation() const override { return *simulation_; }
  std::expected<void, RunError> log_to(const std::filesystem::path& directory) override {
    for (const std::string& name : cluster_.setup().names) logs_[name] = directory / (name + ".log");
    cluster_.on_step = [this](const std::string& name) { on_output(name); };
    return {};
  }

  const ProgramSettings& settings_;
  const FileGuard guard_;
  maelstrom::Cluster cluster_;
  const std::unique_ptr<sim::Simulation> simulation_;
};

}  // namespace

std::unique_ptr<SimulatedTestbed> make_maelstrom_testbed(const RunSettings& settings, const std::filesystem::path& logs,
                                                         FileGuard guard) {
  return std::make_unique<MaelstromTestbed>(settings, logs, std::move(guard));
}

}  // namespace harness
