#include "harness/session/formed_cluster.h"

#include <fmt/format.h>
#include <sys/mman.h>

#include <algorithm>
#include <map>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "harness/run/injection/terminations.h"
#include "harness/session/session.h"
#include "harness/settings/run_flags.h"

namespace harness {
namespace {

struct FormedCluster {
  ClusterPast past;
  std::vector<Fd> archives = {};  // of each node, in memory
  SteadyClock::time_point stopped = {};
};

void add_ageing(RunSettings& s, const RunSettings& of) {
  constexpr int kFirstOldKey = 500'000;  // above those of any run, and below those of a tour
  s.ages_store = true;
  // At this rate, a store that looks at its size ten times a second does so every 50 writes.
  std::tie(s.concurrency, s.rate, s.keys, s.shape.keys_before) = std::tuple(24, 500, 8, kFirstOldKey);
  s.time_limit = std::chrono::hours(24);
  s.cluster.value_padding = of.cluster.value_padding;
  s.cluster.cart_layout = of.cluster.cart_layout;
}

// The store then gets the time to settle, and to sync what a crash might otherwise lose.
std::expected<ClusterPast, std::string> age_cluster(Session& session, int writes) {
  Phases& phases = session.phases();
  phases.clients().on_completion = [&phases, writes](int, const checkers::Event&) {
    if (phases.clients().counts().sent >= writes) phases.end_main_phase();
  };
  if (auto done = phases.main_phase(); !done) return std::unexpected(done.error());
  phases.heal();
  const RunSettings& s = session.settings();
  Loop& loop = session.environment().loop;
  loop.run_until([&phases] { return phases.ended(); },
                 loop.now() + s.convergence_limit + s.cluster.declared.may_lose.value_or(checkers::Nanos(0)));
  if (phases.ended())
    return std::unexpected(
        fmt::format("ageing ended after {} writes, before it was complete", phases.clients().counts().sent));
  ClusterPast past{.writes = {}, .keys = phases.written_keys(), .crashes = {}};
  const checkers::History& history = session.recorder().settled();
  for (checkers::Event event : history.events) {
    event.fields.set(checkers::kAgeing, true);
    if (event.process != checkers::kNemesisProcess) past.writes.push_back(std::move(event));
  }
  std::ranges::remove_copy(history.exits, std::back_inserter(past.crashes), true, &checkers::NodeExit::expected);
  return past;
}

std::expected<FormedCluster, std::string> form_cluster(const RunSettings& settings, int writes, const System& system) {
  const auto session = Session::create(settings, system, {});
  const Session::Status started = session.and_then(&Session::start_nodes);
  if (!started) return std::unexpected(started.error().message);
  auto past = writes > 0 ? age_cluster(**session, writes) : ClusterPast();
  if (!past) return std::unexpected(past.error());
  const Environment& environment = (*session)->environment();
  (*session)->phases().stopping();
  bool is_down = false;
  const Shutdown shutdown(environment, node_names(settings), system.traits().stops_within,
                          [&is_down](const nemesis::Applied&) { is_down = true; });
  environment.loop.run_until([&is_down] { return is_down; });
  (*session)->stop_nodes();
  FormedCluster formed{.past = std::move(*past), .stopped = environment.loop.now()};
  for (size_t node = 0; std::cmp_less(node, settings.nodes); ++node) {
    const Fd& archive = formed.archives.emplace_back(::memfd_create("data", MFD_CLOEXEC));
    if (!archive) return errno_error("keeping a data folder in memory");
    const auto packed = (*session)->testbed().run_tar(node, {"--create", "--sort=name", "--sparse", "."}, archive);
    if (!packed) return std::unexpected(packed.error());
  }
  return formed;
}

RunError failure_of_forming(const RunSettings& settings, const std::string& why) {
  return {kHarnessFailed, fmt::format("{}: {}", settings.world.old_writes > 0 ? "--sim-aged" : "--sim-formed", why)};
}

std::expected<const FormedCluster*, RunError> formed_cluster(const RunSettings& settings, const System& system) {
  static std::map<std::tuple<std::string, std::string, int>, FormedCluster> clusters;
  const RunSettings forming = forming_run(settings, system);
  const std::tuple key(system.traits().folder.string(), schedule_header(forming), settings.world.old_writes);
  if (!clusters.contains(key)) {
    auto formed = form_cluster(forming, settings.world.old_writes, system);
    if (!formed) return std::unexpected(failure_of_forming(settings, formed.error()));
    clusters.emplace(key, std::move(*formed));
  }
  return &clusters.at(key);
}

}  // namespace

// Of the run's settings it keeps only those that reach the nodes' command lines, or shape their data.
RunSettings forming_run(const RunSettings& settings, const System& system) {
  const bool ages = settings.world.old_writes > 0;
  RunSettings s = default_settings(system, ages ? settings.workload : "");
  const ClusterSettings& own = settings.cluster;
  std::tie(s.sim, s.nodes, s.concurrency, s.cluster.seed) = std::tuple(true, settings.nodes, 1, 1);
  std::tie(s.cluster.replicas, s.cluster.read_quorum, s.cluster.write_quorum, s.cluster.merge, s.cluster.limits) =
      std::tie(own.replicas, own.read_quorum, own.write_quorum, own.merge, own.limits);
  if (ages) add_ageing(s, settings);
  return s;
}

std::expected<void, RunError> keep_formed(const RunSettings& settings, const System& system) {
  return formed_cluster(settings, system).transform([](const FormedCluster*) {});
}

std::expected<const ClusterPast*, RunError> begin_formed(Testbed& testbed, const RunSettings& settings,
                                                         const System& system) {
  static const ClusterPast kNoPast;
  if (!starts_formed(settings)) return &kNoPast;
  const auto cluster = formed_cluster(settings, system);
  if (!cluster) return std::unexpected(cluster.error());
  const FormedCluster& formed = **cluster;
  for (size_t node = 0; node < formed.archives.size(); ++node) {
    // Opened anew, because other workers of a search read it at the same time.
    const Fd archive = open_to_read(fmt::format("/proc/self/fd/{}", formed.archives[node].get()).c_str());
    const auto unpacked = testbed.run_tar(node, {"--extract", "--same-permissions", "--touch"}, archive);
    if (!unpacked) return std::unexpected(failure_of_forming(settings, unpacked.error()));
  }
  testbed.environment().loop.run_until([] { return false; }, formed.stopped);  // no clock may go back
  return &formed.past;
}

}  // namespace harness
