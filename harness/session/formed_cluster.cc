#include "harness/session/formed_cluster.h"

#include <fmt/format.h>
#include <sys/mman.h>

#include <map>
#include <string>
#include <utility>
#include <vector>

#include "harness/run/injection/terminations.h"
#include "harness/session/session.h"
#include "harness/settings/run_flags.h"

namespace harness {
namespace {

struct FormedCluster {
  std::vector<Fd> archives;  // of each node, in memory
  SteadyClock::time_point stopped;
};

// Of the run's settings it keeps only those that reach the nodes' command lines.
RunSettings forming_run(const RunSettings& settings, const System& system) {
  RunSettings s = default_settings(system);
  const ClusterSettings& own = settings.cluster;
  std::tie(s.sim, s.nodes, s.concurrency, s.cluster.seed) = std::tuple(true, settings.nodes, 1, 1);
  std::tie(s.cluster.replicas, s.cluster.read_quorum, s.cluster.write_quorum, s.cluster.merge, s.cluster.limits) =
      std::tie(own.replicas, own.read_quorum, own.write_quorum, own.merge, own.limits);
  return s;
}

std::expected<FormedCluster, std::string> form_cluster(const RunSettings& settings, const System& system) {
  const auto session = Session::create(settings, system, {});
  const Session::Status started = session.and_then(&Session::start_nodes);
  if (!started) return std::unexpected(started.error().message);
  const Environment& environment = (*session)->environment();
  (*session)->phases().stopping();
  bool is_down = false;
  const Shutdown shutdown(environment, node_names(settings), system.traits().stops_within,
                          [&is_down](const nemesis::Applied&) { is_down = true; });
  environment.loop.run_until([&is_down] { return is_down; });
  (*session)->stop_nodes();
  FormedCluster formed{{}, environment.loop.now()};
  for (size_t node = 0; std::cmp_less(node, settings.nodes); ++node) {
    const Fd& archive = formed.archives.emplace_back(::memfd_create("data", MFD_CLOEXEC));
    if (!archive) return errno_error("keeping a data folder in memory");
    const auto packed = (*session)->testbed().run_tar(node, {"--create", "--sort=name", "--sparse", "."}, archive);
    if (!packed) return std::unexpected(packed.error());
  }
  return formed;
}

}  // namespace

std::expected<void, RunError> begin_formed(Testbed& testbed, const RunSettings& settings, const System& system) {
  static std::map<std::string, FormedCluster> by_flags;
  const auto failed = [](const std::string& why) {
    return std::unexpected(RunError{kHarnessFailed, "--sim-formed: " + why});
  };
  const RunSettings forming = forming_run(settings, system);
  const std::string flags = system.traits().folder.string() + " " + schedule_header(forming);
  if (!by_flags.contains(flags)) {
    auto formed = form_cluster(forming, system);
    if (!formed) return failed(formed.error());
    by_flags.emplace(flags, std::move(*formed));
  }
  const FormedCluster& formed = by_flags.at(flags);
  for (size_t node = 0; node < formed.archives.size(); ++node) {
    // Opened anew, because other workers of a search read it at the same time.
    const Fd archive = open_to_read(fmt::format("/proc/self/fd/{}", formed.archives[node].get()).c_str());
    const auto unpacked = testbed.run_tar(node, {"--extract", "--same-permissions", "--touch"}, archive);
    if (!unpacked) return failed(unpacked.error());
  }
  testbed.environment().loop.run_until([] { return false; }, formed.stopped);  // no clock may go back
  return {};
}

}  // namespace harness
