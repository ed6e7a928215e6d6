#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include <algorithm>
#include <charconv>
#include <filesystem>

#include "harness/base/shell.h"
#include "harness/base/system_calls.h"
#include "harness/settings/subjects.h"
#include "harness/settings/worlds.h"

namespace harness {
namespace {

RunFlag range(RunFlag flag, std::chrono::microseconds WorldSettings::*shortest,
              std::chrono::microseconds WorldSettings::*longest) {
  flag.read = [shortest, longest, name = flag.name](RunSettings& settings, const std::string& typed) -> Checked {
    const auto ends = parse_range(typed);
    if (!ends) return std::unexpected(fmt::format("--{} {}", name, ends.error()));
    settings.world.*shortest = ends->first;
    settings.world.*longest = ends->second;
    return {};
  };
  flag.write = [shortest, longest](const RunSettings& settings) -> rows::Written {
    const WorldSettings usual, &world = settings.world;
    if (world.*shortest == usual.*shortest && world.*longest == usual.*longest) return std::nullopt;
    return fmt::format("{}us-{}us", (world.*shortest).count(), (world.*longest).count());
  };
  return flag;
}

Checked read_share(RunSettings& settings, const std::string& text) {
  constexpr uint32_t kMostParts = 1u << 20;
  sim::Share& share = settings.world.drawn;
  const char* end = text.data() + text.size();
  const auto [slash, error] = std::from_chars(text.data(), end, share.part);
  if (error == std::errc() && slash != end && *slash == '/') {
    const auto [rest, wrong] = std::from_chars(slash + 1, end, share.of);
    const bool good = wrong == std::errc() && rest == end && share.of <= kMostParts;
    if (good && share.part < share.of) return {};
  }
  return std::unexpected(
      fmt::format("--sim-drawn \"{}\": expected PART/OF, such as 3/8, where PART is less than OF and OF is at most {}",
                  text, kMostParts));
}

// Checks that N, R and W are valid. Only values that the user typed can fail; derived values are always valid.
Checked check_quorums(const RunSettings& s) {
  const ClusterSettings& c = s.cluster;
  if (auto in_range = first_error({check_range("replicas", c.replicas, 1, kMaxNodes),
                                   check_range("read_quorum", c.read_quorum, 1, kMaxNodes),
                                   check_range("write_quorum", c.write_quorum, 1, kMaxNodes)});
      !in_range) {
    return in_range;
  }
  if (c.replicas > s.nodes) return std::unexpected(fmt::format("replicas {} exceeds nodes {}", c.replicas, s.nodes));
  if (c.read_quorum > c.replicas) {
    return std::unexpected(fmt::format("read_quorum {} exceeds replicas {}", c.read_quorum, c.replicas));
  }
  if (c.write_quorum > c.replicas) {
    return std::unexpected(fmt::format("write_quorum {} exceeds replicas {}", c.write_quorum, c.replicas));
  }
  if (c.linearizable() && (c.read_quorum != majority(c.replicas) || c.write_quorum != majority(c.replicas))) {
    return std::unexpected(fmt::format(
        "read_quorum {} and write_quorum {} have no effect: --lin always uses a majority, {} of {} replicas",
        c.read_quorum, c.write_quorum, majority(c.replicas), c.replicas));
  }
  return {};
}

Checked check_upgrade(const RunSettings& s) {
  if (s.upgrade_from.empty()) return {};
  if (access(s.upgrade_from.c_str(), X_OK) != 0) return errno_error("--upgrade-from " + s.upgrade_from);
  if (std::error_code ignored; std::filesystem::is_regular_file(s.upgrade_from, ignored)) return {};
  return std::unexpected(fmt::format("--upgrade-from {} is not an executable file", s.upgrade_from));
}

Checked check_members(const RunSettings& s, const System& system) {
  const bool changes = changes_members(s) || s.cluster.spares > 0;
  if (changes && !system.can(Capability::kMembership)) {
    return std::unexpected(fmt::format("nemesis membership: nodes of {} cannot join or leave", s.target));
  }
  return check_range("the number of nodes, including those that join,", s.nodes + s.cluster.spares, 1, kMaxNodes);
}

Checked check_hosts(const RunSettings& s, const System& system) {
  const SshSettings& ssh = s.ssh;
  if (ssh.hosts.empty()) {
    if (ssh.config.empty() && ssh.lease == SshSettings().lease) return {};
    return std::unexpected(
        fmt::format("{} has no effect without --hosts", ssh.config.empty() ? "--ssh-lease" : "--ssh-config"));
  }
  if (system.traits().images) {
    return std::unexpected(fmt::format(
        "{} names an image, and ssh hosts cannot run images: run it on this machine, or install the store on the hosts",
        s.target));
  }
  if (!ssh.config.empty() && access(ssh.config.c_str(), R_OK) != 0) {
    return errno_error("--ssh-config " + ssh.config);
  }
  if (const int needed = s.nodes + s.cluster.spares; static_cast<size_t>(needed) > ssh.hosts.size()) {
    if (s.cluster.spares == 0)
      return std::unexpected(
          fmt::format("{} nodes need {} hosts, but only {} are listed", needed, needed, ssh.hosts.size()));
    return std::unexpected(
        fmt::format("{} nodes and {} that join later need {} hosts, but only {} are listed: use --hosts FILE with a "
                    "smaller --nodes COUNT",
                    s.nodes, s.cluster.spares, needed, ssh.hosts.size()));
  }
  return check_time("ssh-lease", ssh.lease, Millis(1'000), Millis(3'600'000));
}

// Reads the --hosts file, from which the number of nodes follows.
Checked read_hosts(RunSettings& s, const std::string& file) {
  auto hosts = read_hosts_file(file);
  if (!hosts) return std::unexpected(fmt::format("--hosts {}: {}", file, hosts.error()));
  s.nodes = s.cluster.rules->nodes_on(static_cast<int>(hosts->size()), s.nodes);
  s.ssh.hosts = std::move(*hosts);
  s.ssh.hosts_file = file;
  return {};
}

// Defines --nodes, which takes a number or a list of hosts. The value counts as a list only if it contains a comma, so
// that a mistyped number is not taken for a host name.
RunFlag nodes_flag() {
  RunFlag flag = rows::number({"nodes", "COUNT", kClusterFlags,
                               "number of nodes, or ssh hosts such as n1,n2,n3 (default 5, or as in the target file)"},
                              &RunSettings::nodes, rows::kAlwaysWritten);
  flag.read = [read_count = flag.read](RunSettings& s, const std::string& typed) -> Checked {
    // The count is checked at once, because other flags and checks compute with it.
    if (typed.find(',') == std::string::npos)
      return first_error({read_count(s, typed), check_range("nodes", s.nodes, 1, kMaxNodes)});
    if (!s.ssh.hosts_file.empty())
      return std::unexpected(fmt::format("--nodes {} and --hosts both list hosts: use only one of them", typed));
    auto hosts = parse_host_names(typed);
    if (!hosts) return std::unexpected(fmt::format("--nodes {}: {}", typed, hosts.error()));
    s.nodes = static_cast<int>(hosts->size());
    s.ssh.hosts = std::move(*hosts);
    return {};
  };
  return flag;
}

}  // namespace

// The flags for the hosts and the number of nodes. --nodes is read after --hosts. Hosts are not written to schedules,
// so that a schedule can be replayed anywhere.
std::vector<RunFlag> node_count_flags() {
  std::vector<RunFlag> table = {
      {.name = "hosts",
       .argument = "FILE",
       .group = kClusterFlags,
       .help = "run the nodes on other machines, over ssh; FILE has one host per line (docs/guides/hosts.md)",
       .read = read_hosts},
      nodes_flag()};
  std::vector<FlagRow<SshSettings>> ssh = {
      rows::unwritten({"ssh-config", "FILE", kClusterFlags, "with --hosts: use this file instead of ~/.ssh/config"},
                      &SshSettings::config),
      rows::unwritten(rows::duration({"ssh-lease", "TIME", kClusterFlags,
                                      "with --hosts: after this long without contact, the harness considers a host "
                                      "lost, and the host stops its node (default 15s)"},
                                     &SshSettings::lease))};
  rows::append(table, ssh, &RunSettings::ssh);
  return table;
}

std::string hosts_arguments(const SshSettings& ssh) {
  if (ssh.hosts.empty()) return "";
  std::vector<std::string> names;
  for (const SshHost& host : ssh.hosts) names.push_back(host.destination);
  if (names.size() == 1) names.emplace_back();
  std::string words = ssh.hosts_file.empty() ? " --nodes " + shell_quoted(fmt::format("{}", fmt::join(names, ",")))
                                             : " --hosts " + shell_quoted(ssh.hosts_file);
  if (!ssh.config.empty()) words += " --ssh-config " + shell_quoted(ssh.config);
  if (ssh.lease != SshSettings().lease) words += " --ssh-lease " + to_flag(ssh.lease);
  return words;
}

std::vector<RunFlag> cluster_flags() {
  std::vector<RunFlag> table = {
      range({"sim-latency", "RANGE", kClusterFlags, "with --sim: network latency (default 200us-2ms)"},
            &WorldSettings::shortest_latency, &WorldSettings::longest_latency),
      range({"sim-sync", "RANGE", kClusterFlags, "with --sim: duration of an fsync (default 100us-2ms)"},
            &WorldSettings::shortest_sync, &WorldSettings::longest_sync),
      {.name = "sim-drawn",
       .argument = "PART/OF",
       .group = kClusterFlags,
       .help = "with --sim: 3/8 divides messages and fsyncs into 8 groups, and gives random delays only to group 3; "
               "harness shrink uses this to simplify a run (default 0/1: all get them)",
       .read = read_share,
       .write = [](const RunSettings& s) -> rows::Written {
         const sim::Share& drawn = s.world.drawn;
         return drawn == sim::Share{} ? std::nullopt : rows::Written(fmt::format("{}/{}", drawn.part, drawn.of));
       }},
  };
  rows::append(table,
               std::vector{rows::choice({"sim-formed", "", kClusterFlags,
                                         "with --sim and a target file: start a cluster and shut it down, and begin "
                                         "the run from its data folders, as many seeds of a search do"},
                                        &WorldSettings::starts_formed, true),
                           rows::number({"sim-aged", "WRITES", kClusterFlags,
                                         "like --sim-formed, but the cluster first takes this many writes, which the "
                                         "run must not lose; at most 100,000"},
                                        &WorldSettings::old_writes)},
               &RunSettings::world);
  std::vector cluster = {
      rows::duration({"request-timeout", "TIME", kClusterFlags,
                      "time within which a node must answer a request (default 1s, or the target file's)"},
                     &ClusterSettings::request_timeout)};
  rows::append(cluster,
               std::vector{rows::number(
                   {"memory-mb", "MIB", kClusterFlags,
                    "memory limit per node; a node that exceeds it is killed (default 2048, or the target file's)"},
                   &ProcessLimits::memory_mb)},
               &ClusterSettings::limits);
  rows::append(table, cluster, &RunSettings::cluster);
  return table;
}

Checked check_cluster(const RunSettings& s, const System& system) {
  if (!s.cluster.roles.empty() && !s.ssh.hosts.empty())
    return std::unexpected(fmt::format("{} has roles, whose nodes can run only on this machine", s.target));
  if (!s.cluster.roles.empty() && s.nodes != system.traits().nodes)
    return std::unexpected(fmt::format("--nodes {}: {} has roles, so set nodes in their sections", s.nodes, s.target));
  return first_error({check_range("nodes", s.nodes, 1, kMaxNodes), check_quorums(s),
                      check_time("request-timeout", s.cluster.request_timeout, Millis(10), Millis(60'000)),
                      check_range("memory-mb", s.cluster.limits.memory_mb, 0, 1 << 20), check_world(s, system),
                      check_upgrade(s), check_members(s, system), check_hosts(s, system)});
}

std::vector<std::string> storage_server(const RunSettings& settings, const System& system) {
  ClusterSettings alone = settings.cluster;
  alone.spares = 0;
  return system.launch(alone, {Host{}}, 0).storage;
}

}  // namespace harness
