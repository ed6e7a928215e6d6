#include "harness/dynamo/system/dynamo.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstdlib>
#include <utility>

#include "harness/base/checks.h"
#include "harness/dynamo/system/bugs.h"
#include "harness/dynamo/system/dynamo_admin.h"
#include "harness/dynamo/system/dynamo_inspector.h"
#include "harness/dynamo/system/dynamo_ring.h"
#include "harness/dynamo/system/dynamo_routing.h"
#include "harness/dynamo/system/dynamo_script.h"
#include "harness/dynamo/system/settings.h"
#include "harness/systems/client.h"
#include "harness/systems/redis/redis.h"
#include "node/options.h"

namespace harness {
namespace {

Traits dynamo_traits() {
  using enum Capability;
  return {.name = "dynamo",
          .capabilities = {kDump, kSiblings, kContexts, kSloppy, kOperationIds, kRestart, kAcks, kRepair, kMembership,
                           kSimulation, kPlugins},
          .data = {"cart", "counter", "register", "set", "register-delete"},
          .settings = {},
          .spare_hosts = 3,
          .diskless = "storage memory",
          .serves_outside = true,
          .greeting = {{"SESSION", "META", "ON"}},
          .convergence_limit = std::chrono::seconds(30),
          .min_convergence_limit = std::chrono::milliseconds(100),
          .min_dumped_replicas = 1,  // even one replica shows what it has lost
          .may_change = {"/"},       // the nodes are the project's own, so no files are protected from them
          .max_value_bytes = node::Options::kMaxValueBytes,
          .max_outage = std::chrono::milliseconds::max(),
          .dumps = &dynamo_dumps(),
          .membership = &dynamo_membership(),
          .routing = &dynamo_routing(),
          .ring = &dynamo_ring(),
          .inspector = &dynamo_inspector()};
}

bool uses_redis(const ClusterSettings& settings) {
  return settings.storage == Storage::kRedis || settings.storage == Storage::kRedisEverysec;
}

std::vector<std::string> node_command(const std::filesystem::path& program, const ClusterSettings& settings,
                                      const std::vector<Host>& hosts, size_t index) {
  const DynamoSettings& own = settings.dynamo;
  const Host& host = hosts[index];
  const size_t members = hosts.size() - static_cast<size_t>(settings.spares);
  std::vector<std::string> peers;
  for (size_t i = 0; i < members; ++i) {
    peers.push_back(fmt::format("{}={}:{}", hosts[i].name, hosts[i].ip, hosts[i].port));
  }

  std::vector<std::string> argv = {program.string()};
  const auto flag = [&argv](std::string_view name, std::string value) {
    argv.emplace_back(name);
    argv.push_back(std::move(value));
  };
  flag("--name", host.name);
  flag("--listen", fmt::format("{}:{}", host.ip, host.port));
  if (host.listen_fd >= 0) flag("--listen-fd", std::to_string(host.listen_fd));
  if (index < members) {
    flag("--peers", fmt::format("{}", fmt::join(peers, ",")));
    flag("--replicas", std::to_string(settings.replicas));
    flag("--read-quorum", std::to_string(settings.read_quorum));
    flag("--write-quorum", std::to_string(settings.write_quorum));
    if (!own.ring.empty()) flag("--ring", own.ring);
  } else {
    // The members that a joining node contacts. The list is rotated, so that each joining node begins with a different
    // member.
    std::vector<std::string> contacts;
    for (size_t i = 0; i < members; ++i) {
      const Host& member = hosts[(index + i) % members];
      contacts.push_back(fmt::format("{}:{}", member.ip, member.port));
    }
    flag("--join", fmt::format("{}", fmt::join(contacts, ",")));
  }
  flag("--mode", to_string(settings.mode()));
  flag("--merge", to_string(settings.merge));
  if (uses_redis(settings)) {
    flag("--storage", fmt::format("redis://{}:{}", host.storage_ip, host.storage_port));
    if (settings.storage == Storage::kRedisEverysec) argv.emplace_back("--allow-unsynced");
  } else {
    flag("--storage", to_string(settings.storage));
    if (settings.storage == Storage::kLmdb) flag("--data", host.directory.string());
  }
  flag("--hints", own.hints ? "on" : "off");
  flag("--anti-entropy", own.anti_entropy ? "on" : "off");
  if (!own.repair_first) flag("--read-repair", "background");
  if (!own.experiment.empty()) flag("--experiment", own.experiment);
  flag("--request-timeout", std::to_string(settings.request_timeout.count()));
  argv.emplace_back("--debug-commands");  // the harness needs DEBUG DUMP to read the replicas
  if (!host.password.empty()) flag("--debug-password", host.password);
  if (!host.changes.empty()) flag("--change-log", host.changes.string());
  if (!own.bug.empty()) flag("--bug", std::string(bug_behind(own.bug)));
  if (!own.plugin_file.empty()) flag("--mend", own.plugin_file);
  if (own.rare_paths != 0) flag("--rare-paths", std::to_string(own.rare_paths));
  return argv;
}

// Logs in where a node asks for a password before it accepts DEBUG.
class DynamoConnector : public SocketConnector {
 public:
  using SocketConnector::SocketConnector;
  std::unique_ptr<Connection> connect(const Host& host, const std::vector<Request>& greeting,
                                      uint64_t client) override {
    std::vector<Request> first = greeting;
    if (!host.password.empty()) first.push_back({"AUTH", "default", host.password});
    return SocketConnector::connect(host, first, client);
  }
};

class Dynamo : public System {
 public:
  Dynamo(std::filesystem::path node_binary, std::filesystem::path redis_server)
      : System(dynamo_traits()), node_binary_(std::move(node_binary)), redis_server_(std::move(redis_server)) {}

  Launch launch(const ClusterSettings& settings, const std::vector<Host>& hosts, size_t index) const override {
    Launch commands{.node = node_command(node_binary_, settings, hosts, index)};
    if (!uses_redis(settings)) return commands;
    const Host& host = hosts[index];
    commands.storage =
        redis_command(redis_server_, {.ip = host.storage_ip,
                                      .port = host.storage_port,
                                      .directory = host.directory,
                                      .sync = settings.storage == Storage::kRedis ? "always" : "everysec"});
    return commands;
  }

  std::unique_ptr<Connector> connector(Io& io, const std::vector<Host>& /*hosts*/,
                                       const ClusterSettings& /*settings*/) const override {
    return std::make_unique<DynamoConnector>(io);
  }
  std::unique_ptr<Script> script(const workloads::Operation& operation) const override {
    return dynamo_script(operation);
  }

  Procedure procedure(const ClusterSettings& settings) const override {
    // The nodes must see each other as up before the final reads. Otherwise a sloppy-quorum read could skip healthy
    // replicas and return stale data.
    Procedure procedure{.settling = {SettlingStep::kAwaitEqualDumps, SettlingStep::kAwaitReady},
                        .recovery = {RecoveryStep::kReadAll, RecoveryStep::kDumpAgain, RecoveryStep::kProbeNodes},
                        .load = {},
                        .late_restarts = 0};
    if (settings.survives_kill()) procedure.recovery.push_back(RecoveryStep::kPowerCycle);
    // With appendfsync everysec, the power cycle may leave replicas behind.
    if (settings.storage != Storage::kRedisEverysec) procedure.recovery.push_back(RecoveryStep::kQuietRound);
    return procedure;
  }
  // --conflicts may come from the header of another store's schedule.
  void adjust(ClusterSettings& settings) const override { settings.declared.last_write_wins = false; }
  void adapt(workloads::Operation& /*operation*/) const override {}  // sets have causal contexts too
  std::optional<Completion> on_garbled(const workloads::Operation&, const std::string&) const override {
    return std::nullopt;
  }

  // A node is ready once it has heard from every peer since the last fault ended. Until then, its failure detector may
  // still mark a peer as down for being silent during the fault. With an old routing table, it would send requests to
  // former members.
  Question ready(std::chrono::milliseconds calm) const override {
    const auto in_touch = [calm](const Reply& node) {
      // Column indices in the reply to RING. The columns are: node, address, up or down, virtual nodes, share of the
      // keys, and milliseconds since the node was last heard from.
      constexpr size_t kState = 2, kSilence = 5;
      return node.elements.size() > kSilence && node.elements[kState].text == "up" &&
             std::strtoll(node.elements[kSilence].text.c_str(), nullptr, 10) <= calm.count();
    };
    const auto knows_all = [in_touch](const Reply& ring) {
      return !ring.elements.empty() && std::ranges::all_of(ring.elements, in_touch);
    };
    static const Question kTable{.request = dynamo_membership().status_request(),
                                 .is_yes = [](const Reply&) { return true; },
                                 .epoch = [](const Reply& status) { return dynamo_membership().epoch(status); }};
    return {.request = {"RING"}, .is_yes = knows_all, .next = &kTable};
  }

  // These requests get a longer timeout than ordinary client requests, because the disks may be slow.
  std::vector<Request> probe_requests(const std::string& key) const override {
    return {{"SET", key, "probe", "TIMEOUT", "5000"}, {"GET", key, "TIMEOUT", "5000"}};
  }

  Checked check_faults(const ClusterSettings& settings, const std::vector<std::string>& nemeses,
                       const std::string& kill_targets) const override {
    return check_dynamo_faults(settings, nemeses, kill_targets);
  }

  Description describe(const ClusterSettings& settings, DataType data) const override {
    Description lines = {{"cluster", dynamo_text(settings, data)}};
    const std::string layout =
        settings.cart_layout == workloads::CartLayout::kSegregated ? ", a key for each item" : "";
    if (has_items(data))
      lines.push_back({fmt::format("{}s", name_of(data)), "merged by " + to_string(settings.merge) + layout,
                       settings.merge == Merge::kObservedRemove && layout.empty()});
    if (const std::string& bug = settings.dynamo.bug; !bug.empty())
      lines.push_back({"bug", bug + ", planted on purpose"});
    return lines;
  }

  void record(const ClusterSettings& settings, checkers::TestInfo& test) const override {
    const DynamoSettings& own = settings.dynamo;
    test.hints = own.hints;
    test.anti_entropy = own.anti_entropy;
    test.experiment = own.experiment;
    test.bug = own.bug;
  }

 private:
  Checked check_settings(const ClusterSettings& settings, DataType data, int nodes) const override {
    return first_error({check_dynamo_settings(settings, data), check_ring(settings, nodes)});
  }

  std::filesystem::path node_binary_;
  std::filesystem::path redis_server_;
};

}  // namespace

std::unique_ptr<System> make_dynamo(std::filesystem::path node_binary, std::filesystem::path redis_server) {
  return std::make_unique<Dynamo>(std::move(node_binary), std::move(redis_server));
}

}  // namespace harness
