#include "harness/settings/worlds.h"

#include <fmt/format.h>

#include <utility>
#include <vector>

#include "harness/settings/subjects.h"

namespace harness {
namespace {

using Lacks = std::map<Feature, std::string_view>;

// Where both lists name a feature, the first gives the message.
Lacks joined(Lacks first, Lacks second) {
  first.merge(second);
  return first;
}

Lacks lacks_of_real_time() {
  // A pipelined request counts as invoked when the node starts on it, which the harness cannot see on a real node.
  return {{Feature::kSendAhead, "--send-ahead needs --sim"},
          {Feature::kTrace, "--trace writes the events of a simulated run: it needs --sim"}};
}

Lacks lacks_of_virtual_time() {
  return {{Feature::kUpgrade, "--upgrade-from: simulated nodes run no program of their own"},
          {Feature::kLiveCheckers, "--live: a simulated run takes seconds, and is judged at its end"},
          {Feature::kDashboard, "--dashboard: a simulated run takes seconds, and has no nodes to look at"},
          {Feature::kKeepRunning, "--keep-running: a simulated cluster is gone when it is judged"},
          {Feature::kSshHosts, "simulated nodes run inside the harness, and on no other hosts"}};
}

struct Worlds {
  WorldKind real, simulated;
};

Worlds worlds_of_dynamo() {
  return {{kRealHosts,
           joined({{Feature::kTriggers, "only simulated hosts show their messages: add --sim"}}, lacks_of_real_time())},
          {kSimulatedHosts, lacks_of_virtual_time()}};
}

Worlds worlds_of_servers() {
  const Lacks own = {{Feature::kTriggers, "the messages of {} have no types"}};
  return {{kRealHosts, joined(own, lacks_of_real_time())}, {kServerHosts, joined(own, lacks_of_virtual_time())}};
}

// The harness delivers the messages of these nodes, so their hosts are simulated even in real time.
Worlds worlds_of_maelstrom_nodes() {
  const Lacks own = {{Feature::kDashboard, "--dashboard: nodes of {} are asked through their standard input alone"},
                     {Feature::kSshHosts, "nodes of {} talk through the harness, and run on no other hosts"}};
  Lacks in_real_time = joined(own, lacks_of_real_time());
  in_real_time[Feature::kWrongClocks] = "needs --sim: only there do nodes of {} read wrong clocks";
  return {{kSimulatedHosts, std::move(in_real_time)}, {kSimulatedHosts, joined(own, lacks_of_virtual_time())}};
}

Checked check_storage_server(const RunSettings& s, const System& system) {
  const std::vector<std::string> server = storage_server(s, system);
  if (server.empty()) return {};
  const std::string storage = to_string(s.cluster.storage);
  if (&world_of(s, system).hosts == &kRealHosts) {
    if (!server.front().empty()) return {};
    return tl::unexpected(
        fmt::format("storage {}: redis-server not found on PATH; Debian's package is redis-server", storage));
  }
  if (s.cluster.storage == Storage::kRedis) return {};
  return tl::unexpected(fmt::format("--sim: storage {} is not simulated: take redis, lmdb or memory", storage));
}

}  // namespace

const WorldKind& world_of(const RunSettings& settings, const System& system) {
  static const Worlds kDynamo = worlds_of_dynamo(), kServers = worlds_of_servers(),
                      kMaelstrom = worlds_of_maelstrom_nodes();
  const Worlds& worlds = system.can(Capability::kBlackBox)          ? kServers
                         : system.can(Capability::kStandardStreams) ? kMaelstrom
                                                                    : kDynamo;
  return settings.sim ? worlds.simulated : worlds.real;
}

Checked check_feature(Feature feature, const RunSettings& settings, const System& system) {
  const Lacks& lacks = world_of(settings, system).lacks;
  const auto lack = lacks.find(feature);
  if (lack == lacks.end()) return {};
  return tl::unexpected(fmt::format(fmt::runtime(lack->second), settings.target));
}

Checked check_world(const RunSettings& s, const System& system) {
  if (&world_of(s, system).hosts != &kRealHosts && !system.can(Capability::kSimulation))
    return tl::unexpected(fmt::format("--sim: the target is {}, whose nodes cannot be simulated", s.target));
  const std::pair<Feature, bool> wanted[] = {{Feature::kUpgrade, !s.upgrade_from.empty()},
                                             {Feature::kLiveCheckers, s.live},
                                             {Feature::kDashboard, s.dashboard.has_value()},
                                             {Feature::kKeepRunning, s.keep_running},
                                             {Feature::kSendAhead, s.send_ahead > 0 && !s.schedule},
                                             {Feature::kTrace, !s.trace.empty()},
                                             {Feature::kSshHosts, !s.ssh.hosts.empty()}};
  for (const auto& [feature, is_wanted] : wanted) {
    if (!is_wanted) continue;
    if (Checked possible = check_feature(feature, s, system); !possible) return possible;
  }
  return check_storage_server(s, system);
}

}  // namespace harness
