#include "harness/session/up.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <memory>

#include "harness/base/scratch.h"
#include "harness/base/signals.h"
#include "harness/browser/dashboard/dashboard.h"
#include "harness/report/text.h"
#include "harness/run/hosts_thread.h"
#include "harness/run/node_log.h"
#include "harness/session/plan.h"

namespace harness {

namespace {

constexpr std::chrono::milliseconds kGrace{2'000};
constexpr size_t kLastLines = 15;

RunError not_up(std::string message) { return {kHarnessFailed, std::move(message)}; }

}  // namespace

tl::expected<void, RunError> up(RunSettings settings, const System& system, const std::string& listen,
                                Terminal& terminal) {
  if (system.can("standard-streams")) {
    return tl::unexpected(RunError{
        kBadArguments, fmt::format("up: nodes of {} are asked through their standard input alone", system.name())});
  }
  if (system.can("membership")) settings.cluster.spares = std::clamp(kMaxNodes - settings.nodes, 0, kSpareHosts);
  auto listener = http::Listener::open(listen);  // before this process enters the network of the hosts
  if (!listener) return tl::unexpected(RunError{kBadArguments, "--listen: " + listener.error()});

  const Scratch scratch("up");
  auto hosts = LocalHosts::create({.count = settings.nodes + settings.cluster.spares,
                                   .directory = scratch.path(),
                                   .memory_mb = settings.memory_mb});
  if (!hosts) return tl::unexpected(not_up(hosts.error()));
  EventLoop loop;
  const std::unique_ptr<Connector> connector = system.connector(loop.base());
  std::unique_ptr<Phases> phases;
  std::unique_ptr<Dashboard> dashboard;
  HostsThread worker(**hosts, loop, [&](const ProcessEnd& end) {
    const auto& all = (*hosts)->hosts();
    const auto host = std::find_if(all.begin(), all.end(), [&end](const Host& each) { return each.name == end.host; });
    phases->node_ended(end, end.expected || host == all.end() ? "" : log_tail(host->log, kLastLines));
  });
  const Environment environment{loop, *connector, **hosts, worker};
  Recorder unread(test_info(settings, system), loop);  // nobody judges what happens here
  const auto note = [&dashboard](const std::string& text) {
    if (dashboard) dashboard->note(text);
  };
  Phases::Watcher watcher;
  watcher.note = watcher.fault = note;
  watcher.interrupted = Signals::interrupted;
  phases =
      std::make_unique<Phases>(settings, system, environment, unread, nemesis::Schedule{}, false, std::move(watcher));
  dashboard = std::make_unique<Dashboard>(Dashboard::Cluster{.loop = loop,
                                                             .connector = *connector,
                                                             .system = system,
                                                             .worker = worker,
                                                             .hosts = (*hosts)->hosts(),
                                                             .phases = *phases,
                                                             .title = "A cluster to play with",
                                                             .about = cluster_text(settings, system),
                                                             .why_whole = (*hosts)->why_no_partitions(),
                                                             .playground = true},
                                          std::move(*listener));
  if (auto started = phases->start_nodes(); !started) return tl::unexpected(not_up(started.error()));
  terminal.print_line("");
  print_facts(terminal, {{"cluster", cluster_text(settings, system)},
                         {"hosts", (*hosts)->describe()},
                         {"look inside", system.serves_outside() ? doors_text(**hosts) : ""},
                         {"dashboard", dashboard->url()}});
  terminal.print_line("\n  It stays up until ctrl-C, and leaves nothing behind.");
  loop.run_until(Signals::interrupted);
  phases->stopping();
  dashboard.reset();
  worker.run_and_wait([](Hosts& all) { all.stop_all(kGrace); });
  return {};
}

}  // namespace harness
