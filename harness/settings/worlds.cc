#include "harness/settings/worlds.h"

#include <fmt/format.h>

#include <utility>
#include <vector>

#include "harness/settings/subjects.h"

namespace harness {
namespace {

using Lacks = std::map<Feature, std::string_view>;

Checked check_real_redis(Storage storage, const std::string& program) {
  if (!program.empty()) return {};
  return std::unexpected(
      fmt::format("storage {}: redis-server not found on PATH; Debian's package is redis-server", to_string(storage)));
}

Checked check_simulated_redis(Storage storage, const std::string& /*program*/) {
  if (storage == Storage::kRedis) return {};
  return std::unexpected(
      fmt::format("--sim: storage {} cannot be simulated: use redis, lmdb or memory", to_string(storage)));
}

// Where `lacks` names one of the features below, its message is kept.
WorldKind real_time_world(TestbedKind testbed, const HostsKind& hosts, Lacks lacks) {
  // A pipelined request counts as invoked when the node starts on it, which the harness cannot see on a real node.
  lacks.insert({{Feature::kSendAhead, "--send-ahead needs --sim"},
                {Feature::kTrace, "--trace needs --sim: only simulated runs have a trace"}});
  return {testbed, hosts, check_real_redis, std::move(lacks)};
}

WorldKind virtual_time_world(TestbedKind testbed, const HostsKind& hosts, Lacks lacks) {
  lacks.insert(
      {{Feature::kUpgrade,
        "--upgrade-from cannot be combined with --sim: name the old version under [upgrade] in a target file"},
       {Feature::kLiveCheckers, "--live and --fail-fast need a real run: a simulated run is checked only at its end"},
       {Feature::kDashboard, "--dashboard cannot be combined with --sim: there are no real nodes to watch"},
       {Feature::kKeepRunning, "--keep-running cannot be combined with --sim: a simulated cluster ends with its run"},
       {Feature::kSshHosts, "--sim cannot be combined with ssh hosts: simulated nodes run inside the harness"}});
  // A schedule records whole milliseconds, and must record the times exactly.
  return {testbed, hosts, check_simulated_redis, std::move(lacks), {}, Millis(1)};
}

constexpr Lacks::value_type kNoDiskRules = {Feature::kDiskRules, "the disks of {} are simulated"};
constexpr Lacks::value_type kNoTour = {Feature::kTour, "a tour needs a store from a target file, and {} is not one"};
constexpr Lacks::value_type kNoFormedCluster = {Feature::kFormedCluster,
                                                "a formed cluster needs a store from a target file, and {} is not one"};
constexpr Lacks::value_type kNoCrashPoints = {Feature::kCrashPoints,
                                              "a crash at a system call needs --sim and a store from a target file"};
constexpr Lacks::value_type kNoTriggers = {Feature::kTriggers,
                                           "messages can trigger faults only in simulation: add --sim"};
constexpr Lacks::value_type kNoMaelstromFlags = {Feature::kMaelstromFlags,
                                                 "flags such as --latency, --latency-dist and --topology apply only to "
                                                 "Maelstrom nodes (--bin), but the target is {}"};

struct Worlds {
  WorldKind real, simulated;
};

Worlds worlds_of_dynamo() {
  const Lacks real = {kNoMaelstromFlags, kNoCrashPoints, kNoTour, kNoTriggers};
  const Lacks simulated = {
      kNoMaelstromFlags, kNoCrashPoints,
      kNoDiskRules,      kNoFormedCluster,
      kNoTour,           {Feature::kTargetCheck, "with --sim, this command needs a target file, and {} is not one"}};
  Worlds worlds{real_time_world(TestbedKind::kReal, kRealHosts, real),
                virtual_time_world(TestbedKind::kBuiltIn, kSimulatedHosts, simulated)};
  // Searches use keys that are seldom or never read on purpose; the dumps still show them.
  worlds.simulated.run_length = 0;
  return worlds;
}

Worlds worlds_of_servers() {
  const Lacks own = {kNoMaelstromFlags};
  Worlds worlds{real_time_world(TestbedKind::kReal, kRealHosts, own),
                virtual_time_world(TestbedKind::kServers, kServerHosts, own)};
  worlds.real.lacks[Feature::kCrashPoints] = "a crash at a system call needs --sim";
  worlds.real.lacks.insert(kNoTriggers);
  worlds.real.idle_flags = worlds.simulated.idle_flags = {{"send-ahead", "gets one request at a time"}};
  for (const char* flag : {"sim-latency", "sim-sync", "sim-drawn", "sim-formed"})
    worlds.real.idle_flags[flag] = "is not simulated without --sim";
  return worlds;
}

// The harness delivers the messages of these nodes, so their hosts are simulated even in real time.
Worlds worlds_of_maelstrom_nodes() {
  const Lacks own = {
      kNoDiskRules,
      kNoCrashPoints,
      kNoFormedCluster,
      kNoTour,
      {Feature::kTargetCheck, "{} is not a target file: test a Maelstrom node with harness run --bin"},
      {Feature::kDashboard, "--dashboard cannot show {} nodes during a run; use harness up --bin"},
      {Feature::kSshHosts, "{} nodes cannot run on ssh hosts, because the harness delivers their messages"}};
  Worlds worlds{real_time_world(TestbedKind::kMaelstrom, kSimulatedHosts, own),
                virtual_time_world(TestbedKind::kMaelstrom, kSimulatedHosts, own)};
  worlds.real.lacks[Feature::kWrongClocks] = "needs --sim: the clocks of {} nodes can be changed only in simulation";
  return worlds;
}

}  // namespace

const WorldKind& world_of(const System& system, bool simulated) {
  static const Worlds kDynamo = worlds_of_dynamo(), kServers = worlds_of_servers(),
                      kMaelstrom = worlds_of_maelstrom_nodes();
  const Worlds& worlds = system.can(Capability::kBlackBox)          ? kServers
                         : system.can(Capability::kStandardStreams) ? kMaelstrom
                                                                    : kDynamo;
  return simulated ? worlds.simulated : worlds.real;
}

Checked check_feature(Feature feature, const WorldKind& world, std::string_view store) {
  const auto lack = world.lacks.find(feature);
  if (lack == world.lacks.end()) return {};
  return std::unexpected(fmt::format(fmt::runtime(lack->second), store));
}

Checked check_feature(Feature feature, const RunSettings& settings, const System& system) {
  return check_feature(feature, world_of(settings, system), settings.target);
}

Checked check_world(const RunSettings& s, const System& system) {
  if (s.sim && !system.can(Capability::kSimulation))
    return std::unexpected(fmt::format("--sim: the target is {}, whose nodes cannot be simulated", s.target));
  const std::pair<Feature, bool> wanted[] = {{Feature::kUpgrade, !s.upgrade_from.empty()},
                                             {Feature::kLiveCheckers, s.live},
                                             {Feature::kDashboard, s.dashboard.has_value()},
                                             {Feature::kKeepRunning, s.keep_running},
                                             {Feature::kSendAhead, s.send_ahead > 0 && !s.schedule},
                                             {Feature::kTrace, !s.trace.empty()},
                                             {Feature::kFormedCluster, starts_formed(s)},
                                             {Feature::kSshHosts, !s.ssh.hosts.empty()}};
  for (const auto& [feature, is_wanted] : wanted) {
    if (!is_wanted) continue;
    if (Checked possible = check_feature(feature, s, system); !possible) return possible;
  }
  const std::vector<std::string> server = storage_server(s, system);
  return server.empty() ? Checked() : world_of(s, system).check_storage_server(s.cluster.storage, server.front());
}

}  // namespace harness
