// `harness bench hosts`: measures how long it takes to inject a fault on machines that are reached by ssh, from the
// call until the fault is in force on all of them. The nodes are dummies that only sleep.
#include <fmt/format.h>

#include <map>

#include "harness/base/scratch.h"
#include "harness/base/signals.h"
#include "harness/hosts/ssh/ssh_hosts.h"
#include "harness/report/terminal.h"
#include "harness/session/run_error.h"
#include "nemesis/partitions.h"
#include "tests/bench/bench.h"
#include "tests/bench/cluster.h"

namespace harness {
namespace {

double milliseconds_since_then(std::chrono::steady_clock::time_point then) {
  return std::chrono::duration<double, std::milli>(std::chrono::steady_clock::now() - then).count();
}

// Prints the median time of each action. Returns whether cutting the network took no longer than its goal.
std::expected<bool, std::string> time_faults(RealHosts& hosts, int rounds, bench::Table& table) {
  using Id = nemesis::FaultEvent::Action;
  constexpr double kCutGoal = 50;  // ms
  std::vector<std::string> nodes;
  for (const Host& host : hosts.hosts()) {
    nodes.push_back(host.name);
    if (auto started = hosts.start(host.name, {"sleep", "3600"}); !started) return std::unexpected(started.error());
  }
  nemesis::FaultEvent cut = nemesis::event_of({}, Id::kPartition);
  cut.cuts = nemesis::halves(nodes).cuts;
  const std::vector<nemesis::FaultEvent> events = {cut, nemesis::event_of({}, Id::kHeal),
                                                   nemesis::event_of({}, Id::kPause, {"n1"}),
                                                   nemesis::event_of({}, Id::kResume, {"n1"})};
  std::map<Id, std::vector<double>> times;
  for (int round = 0; round < rounds; ++round) {
    if (Signals::interrupted()) return std::unexpected(std::string("interrupted"));
    for (const nemesis::FaultEvent& event : events) {
      const auto began = std::chrono::steady_clock::now();
      if (const auto applied = hosts.apply(event); !applied) return std::unexpected(applied.error());
      times[event.action].push_back(milliseconds_since_then(began));
    }
  }
  const auto figure = [&times](Id action) { return fmt::format("{:.1f} ms", bench::median(times[action])); };
  const bool reached = bench::median(times[Id::kPartition]) < kCutGoal;
  table.line("a cut into halves", figure(Id::kPartition),
             fmt::format("goal < {} ms  {}", kCutGoal, reached ? "reached" : "missed"));
  table.line("a heal, with reading the counters", figure(Id::kHeal));
  table.line("a pause of one node", figure(Id::kPause));
  return reached;
}

}  // namespace

int bench_hosts(const BenchFlags& flags) {
  constexpr int kUsualRounds = 21;
  if (flags.hosts.empty()) return complain(kBadArguments, "bench hosts needs --hosts FILE");
  const HostList named = read_hosts_file(flags.hosts);
  if (!named) return complain(kBadArguments, fmt::format("--hosts {}: {}", flags.hosts, named.error()));
  if (named->size() < 2) return complain(kBadArguments, "a cut needs 2 hosts, and there is 1");
  const Signals signals;
  const Scratch scratch("bench-hosts");
  const auto began = std::chrono::steady_clock::now();
  const auto hosts = connect_hosts({.settings = {.hosts = *named, .config = flags.ssh_config},
                                    .logs = scratch.path(),
                                    .agent = this_program().parent_path() / "harness-agent"});
  if (!hosts) return complain(kBadArguments, hosts.error());
  const int rounds = flags.rounds.value_or(kUsualRounds);
  Terminal terminal(stdout);
  terminal.print_line(fmt::format("  {} hosts over ssh; medians of {}", named->size(), rounds));
  bench::Table table(terminal);
  table.line("logging in to all, once", fmt::format("{:.0f} ms", milliseconds_since_then(began)));
  const auto reached = time_faults(**hosts, rounds, table);
  if (!reached) return complain(kHarnessFailed, reached.error());
  return *reached ? 0 : 1;
}

}  // namespace harness
