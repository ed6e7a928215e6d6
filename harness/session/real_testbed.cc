#include "harness/session/real_testbed.h"

#include <utility>

#include "harness/hosts/local/local_hosts.h"

namespace harness {

tl::expected<std::unique_ptr<RealTestbed>, RunError> RealTestbed::create(const RunSettings& settings,
                                                                         const System& system,
                                                                         const std::filesystem::path& directory,
                                                                         OnExit on_exit) {
  auto hosts = LocalHosts::create(
      {.count = settings.nodes + settings.cluster.spares, .directory = directory, .memory_mb = settings.memory_mb});
  if (!hosts) return tl::unexpected(RunError{kHarnessFailed, hosts.error()});
  return std::make_unique<RealTestbed>(std::move(*hosts), settings, system, std::move(on_exit));
}

RealTestbed::RealTestbed(std::unique_ptr<Hosts> hosts, const RunSettings& settings, const System& system,
                         OnExit on_exit)
    : hosts_(std::move(hosts)),
      connector_(system.connector(loop_.base(), settings.cluster.request_timeout)),
      worker_(*hosts_, loop_, std::move(on_exit)) {
  for (const Host& host : hosts_->hosts()) {
    logs_[host.name] = host.log;
    logs_[storage_of(host.name)] = host.storage_log;
  }
}

void RealTestbed::stop_nodes(std::chrono::milliseconds grace, const std::function<void()>& stopping) {
  worker_.run_and_wait([](Hosts& /*hosts*/) {});  // after any task the worker reports the processes that have ended
  stopping();
  worker_.run_and_wait([grace](Hosts& hosts) { hosts.stop_all(grace); });
}

}  // namespace harness
