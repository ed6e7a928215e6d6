#include "harness/settings/settings.h"

#include <elf.h>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include <algorithm>
#include <charconv>
#include <filesystem>
#include <fstream>
#include <system_error>

#include "checkers/common/effects.h"
#include "checkers/judge/coverage.h"
#include "checkers/transactions/models.h"
#include "checkers/verdict.h"
#include "harness/base/duration.h"
#include "harness/settings/topology.h"
#include "nemesis/partitions.h"
#include "workloads/workload.h"

namespace harness {

namespace {

using Status = tl::expected<void, std::string>;

template <typename Infos>
std::string names_of(const Infos& infos) {
  std::vector<std::string_view> names;
  for (const auto& info : infos) names.push_back(info.name);
  return fmt::format("{}", fmt::join(names, ", "));
}

template <typename Infos>
Status check_name(std::string_view what, const std::string& name, const Infos& infos) {
  for (const auto& info : infos) {
    if (info.name == name) return {};
  }
  return tl::unexpected(fmt::format("unknown {} \"{}\": there are {}", what, name, names_of(infos)));
}

Status check_word(std::string_view what, const std::string& word, const std::vector<std::string>& words) {
  if (std::find(words.begin(), words.end(), word) != words.end()) return {};
  return tl::unexpected(fmt::format("unknown {} \"{}\": there are {}", what, word, fmt::join(words, ", ")));
}

Status check_range(std::string_view what, int64_t value, int64_t least, int64_t most) {
  if (value < least) return tl::unexpected(fmt::format("{} {} is less than {}", what, value, least));
  if (value > most) return tl::unexpected(fmt::format("{} {} exceeds {}", what, value, most));
  return {};
}

bool has_nemesis(const RunSettings& settings, std::string_view name) {
  return std::find(settings.nemeses.begin(), settings.nemeses.end(), name) != settings.nemeses.end();
}

bool has_changes(const RunSettings& settings) {
  return nemesis::any_of(settings.nemeses, &nemesis::Nemesis::changes_members);
}

// The first error of several checks.
Status first_error(std::initializer_list<Status> checks) {
  for (const Status& check : checks) {
    if (!check) return check;
  }
  return {};
}

Status check_names(const RunSettings& s) {
  if (auto known = check_name("workload", s.workload, workloads::all_workloads()); !known) return known;
  if (auto known = check_word("merge", s.cluster.merge, {"observed-remove", "union", "last-write-wins"}); !known) {
    return known;
  }
  if (auto known = check_word("cart layout", s.cluster.cart_layout, {"object", "segregated"}); !known) return known;
  if (data_of(s) != "cart" && s.cluster.cart_layout != "object") {
    return tl::unexpected(
        fmt::format("--cart-layout {} has no effect: the workload is {}", s.cluster.cart_layout, s.workload));
  }
  if (!s.cluster.bug.empty()) {
    if (auto known = check_name("bug", std::string(bug_behind(s.cluster.bug)), all_bugs()); !known) return known;
  }
  if (auto known = check_word("coordination", s.coordination, {"client", "server"}); !known) return known;
  for (const std::string& shape : nemesis::shapes_in(s.partition_shape)) {
    if (auto known = check_name("partition shape", shape, nemesis::partition_shapes()); !known) return known;
  }
  if (!s.kill_targets.empty()) {
    if (auto known = check_word("kill target", s.kill_targets, {"one", "minority", "all"}); !known) return known;
  }
  return {};
}

// The harness carries the messages of nodes on standard streams, in real time too.
bool has_world(const RunSettings& s, const System& system) { return s.sim || system.can("standard-streams"); }

Status check_needs(const nemesis::Nemesis& nemesis, const RunSettings& s, const System& system) {
  const std::string& storage = s.cluster.storage;
  if (nemesis.needs_disk && storage == "memory") {
    return tl::unexpected(
        fmt::format("nemesis {} has nothing to hurt: storage memory keeps nothing on a disk", nemesis.name));
  }
  if (nemesis.needs_storage_server && system.storage_command(s.cluster, {}).empty()) {
    return tl::unexpected(fmt::format("nemesis {} needs a storage server under each node, and storage {} has none",
                                      nemesis.name, storage));
  }
  if (nemesis.needs_simulation && !has_world(s, system) && !s.schedule) {  // of a schedule the lines count
    return tl::unexpected(fmt::format("nemesis {} is one of the simulated world: add --sim", nemesis.name));
  }
  if (nemesis.needs_old_program && s.upgrade_from.empty()) {
    return tl::unexpected(
        fmt::format("nemesis {} needs --upgrade-from PROGRAM: what the nodes run before", nemesis.name));
  }
  if (nemesis.needs_ackers && !system.can("acks")) {
    return tl::unexpected(fmt::format("nemesis {} needs replies that name who acknowledged, and those of {} do not",
                                      nemesis.name, s.target));
  }
  return {};
}

Status check_mended(const RunSettings& s, const System& system) {
  if (s.cluster.mend.empty()) return {};
  if (!system.can("mended-parts")) {
    return tl::unexpected(fmt::format("--mend {} has no effect: the target is {}", s.cluster.mend, s.target));
  }
  // It is not loaded here: that would run its code.
  std::ifstream library(s.cluster.mend, std::ios::binary);
  if (!library)
    return tl::unexpected(fmt::format("--mend {}: there is no such file, or it cannot be read", s.cluster.mend));
  std::string magic(SELFMAG, '\0');
  if (library.read(magic.data(), SELFMAG) && magic == ELFMAG) return {};
  return tl::unexpected(
      fmt::format("--mend {} is no shared library: `harness lab check` compiles one", s.cluster.mend));
}

Status check_nemeses(const RunSettings& s, const System& system) {
  if (s.nemeses.empty()) return tl::unexpected(std::string("the list of nemeses is empty: write none for no faults"));
  for (const std::string& name : s.nemeses) {
    if (auto known = check_name("nemesis", name, nemesis::all_nemeses()); !known) return known;
    if (std::count(s.nemeses.begin(), s.nemeses.end(), name) > 1) {
      return tl::unexpected(fmt::format("nemesis {} is named twice", name));
    }
  }
  if (s.nemeses.size() > 1 && has_nemesis(s, "none")) {
    return tl::unexpected(fmt::format("nemesis none excludes the others in {}", fmt::join(s.nemeses, ",")));
  }
  if (!s.partition_shape.empty() && !has_nemesis(s, "partition")) {
    return tl::unexpected(fmt::format("--partition {} has no effect: partition is not among the nemeses ({})",
                                      s.partition_shape, fmt::join(s.nemeses, ",")));
  }
  if (!s.kill_targets.empty() && !has_nemesis(s, "kill")) {
    return tl::unexpected(fmt::format("--kill {} has no effect: kill is not among the nemeses ({})", s.kill_targets,
                                      fmt::join(s.nemeses, ",")));
  }
  using nemesis::Nemesis;
  const bool loses_disks = nemesis::any_of(s.nemeses, &Nemesis::loses_disks) ||
                           (s.cluster.storage == "memory" && nemesis::any_of(s.nemeses, &Nemesis::kills));
  if (loses_disks && !s.cluster.anti_entropy && system.can("repair")) {
    return tl::unexpected(std::string(
        "these nemeses lose disks, and without anti-entropy nothing brings back what they held: nothing is promised"));
  }
  if (has_changes(s)) {
    // What the members agree on is on the disks of a majority, as a write is on those of W homes. A node whose disk
    // was wiped is another voter, which the others must agree to; when most were wiped, there are no others. (N,
    // because so few members may be left when it happens. Which of a schedule that was drawn may fall together with
    // what, the nemesis sees to.)
    const bool kills_many = s.cluster.storage == "memory" && !s.kill_targets.empty() && s.kill_targets != "one";
    if (nemesis::any_of(s.nemeses, &Nemesis::loses_too_many) || kills_many || (loses_disks && s.cluster.replicas < 3)) {
      return tl::unexpected(fmt::format(
          "what the members agree on is on the disks of a majority, there may be no more than {} of them left, and "
          "these nemeses may wipe the disks of most at once: nothing is promised",
          s.cluster.replicas));
    }
  }
  for (const std::string& name : s.nemeses) {
    if (auto possible = check_needs(*nemesis::find_nemesis(name), s, system); !possible) return possible;
  }
  if (has_nemesis(s, "partition") && s.nodes < 2) {
    return tl::unexpected(fmt::format("a partition needs 2 nodes, and there is {}", s.nodes));
  }
  return {};
}

Status check_upgrade(const RunSettings& s) {
  if (s.upgrade_from.empty()) return {};
  if (s.sim) return tl::unexpected(std::string("--upgrade-from: simulated nodes run no program of their own"));
  std::error_code error;
  if (std::filesystem::is_regular_file(s.upgrade_from, error) && access(s.upgrade_from.c_str(), X_OK) == 0) return {};
  return tl::unexpected(fmt::format("--upgrade-from {}: there is no such program", s.upgrade_from));
}

Status check_world(const RunSettings& s, const System& system) {
  if (s.dashboard && system.can("standard-streams"))
    return tl::unexpected(
        fmt::format("--dashboard: nodes of {} are asked through their standard input alone", s.target));
  const std::vector<std::string> server = system.storage_command(s.cluster, {});
  if (!s.sim) {
    if (!server.empty() && server.front().empty()) {
      return tl::unexpected(fmt::format("storage {}: redis-server not found on PATH; Debian's package is redis-server",
                                        s.cluster.storage));
    }
    // What was sent ahead counts as invoked when it begins, and only the simulated world knows when that is.
    if (s.send_ahead > 0 && !s.schedule) return tl::unexpected(std::string("--send-ahead needs --sim"));
    if (s.trace.empty()) return {};
    return tl::unexpected(std::string("--trace writes the events of a simulated run: it needs --sim"));
  }
  if (!system.can("simulation")) {
    return tl::unexpected(fmt::format("--sim: the target is {}, whose nodes cannot be simulated", s.target));
  }
  if (!server.empty() && s.cluster.storage != "redis") {
    return tl::unexpected(
        fmt::format("--sim: storage {} is not simulated: take redis, lmdb or memory", s.cluster.storage));
  }
  if (s.live) return tl::unexpected(std::string("--live: a simulated run takes seconds, and is judged at its end"));
  if (s.dashboard)
    return tl::unexpected(std::string("--dashboard: a simulated run takes seconds, and has no nodes to look at"));
  if (s.keep_running)
    return tl::unexpected(std::string("--keep-running: a simulated cluster is gone when it is judged"));
  return {};
}

// Runs of before wrote down what a busy machine had begun after the end. It is not sent again.
constexpr Millis kLate{1000};

// Every line names what there is, and comes before the end.
Status check_schedule(const RunSettings& s, const System& system) {
  if (!s.schedule) return {};
  const std::vector<std::string> nodes = node_names(s.nodes + s.cluster.spares, s.programs.first_node);
  const auto check = [&](Millis at, const std::string& line, const std::string& node) -> Status {
    if (at > s.time_limit + kLate) {
      return tl::unexpected(
          fmt::format("schedule: \"{}\" comes after the main phase, which lasts {}", line, to_flag(s.time_limit)));
    }
    if (node.empty() || std::find(nodes.begin(), nodes.end(), node) != nodes.end()) return {};
    return tl::unexpected(
        fmt::format("schedule: \"{}\" names {}, and the nodes are {} to {}", line, node, nodes.front(), nodes.back()));
  };
  for (const nemesis::FaultEvent& fault : s.schedule->faults) {
    if (!has_world(s, system) && nemesis::only_simulated(fault.action)) {
      return tl::unexpected(
          fmt::format("schedule: only a simulated world can do \"{}\": add --sim", nemesis::to_line(fault)));
    }
    if (fault.action == nemesis::FaultEvent::Action::kUpgrade && s.upgrade_from.empty()) {
      return tl::unexpected(fmt::format("schedule: \"{}\" needs --upgrade-from PROGRAM", nemesis::to_line(fault)));
    }
    std::vector<std::string> named = fault.nodes;
    for (const nemesis::Cut& cut : fault.cuts) named.insert(named.end(), {cut.from, cut.to});
    named.emplace_back();
    for (const std::string& node : named) {
      if (auto fits = check(fault.at, nemesis::to_line(fault), node); !fits) return fits;
    }
  }
  for (const nemesis::OperationEvent& operation : s.schedule->operations) {
    if (auto fits = check(operation.at, nemesis::to_line(operation), operation.node); !fits) return fits;
    if (operation.operation.kind != workloads::kind_of(s.workload)) {
      return tl::unexpected(
          fmt::format("schedule: \"{}\" is no operation of the workload {}", nemesis::to_line(operation), s.workload));
    }
    if (operation.operation.f == "cas" && (s.workload != "lin-kv" || !system.can("cas"))) {
      return tl::unexpected(
          fmt::format("schedule: \"{}\" needs --target maelstrom and --workload lin-kv", nemesis::to_line(operation)));
    }
  }
  return {};
}

Status check_retries(const RunSettings& s, const System& system) {
  const bool known = system.can("operation-ids") || system.can("request-ids");
  if (known || !workloads::find_workload(s.workload)->retried) return {};
  return tl::unexpected(fmt::format("workload {} sends increments again, and nodes of {} are not told which they know",
                                    s.workload, s.target));
}

Status check_coordination(const RunSettings& s, const System& system) {
  if (s.coordination == "server" || system.routing() != nullptr) return {};
  return tl::unexpected(fmt::format("--coordination {}: the target is {}, whose clients cannot route by themselves",
                                    s.coordination, s.target));
}

Status check_members(const RunSettings& s, const System& system) {
  const bool changes = has_changes(s) || s.cluster.spares > 0;
  if (changes && !system.can("membership")) {
    return tl::unexpected(fmt::format("nemesis membership: nodes of {} cannot join or leave", s.target));
  }
  return check_range("nodes, those that join included,", s.nodes + s.cluster.spares, 1, kMaxNodes);
}

Status check_quorums(const RunSettings& s, const System& system) {
  const ClusterSettings& c = s.cluster;
  if (auto in_range =
          first_error({check_range("nodes", s.nodes, 1, kMaxNodes), check_range("replicas", c.replicas, 1, kMaxNodes),
                       check_range("read_quorum", c.read_quorum, 1, kMaxNodes),
                       check_range("write_quorum", c.write_quorum, 1, kMaxNodes)});
      !in_range) {
    return in_range;
  }
  if (c.replicas > s.nodes) return tl::unexpected(fmt::format("replicas {} exceeds nodes {}", c.replicas, s.nodes));
  if (c.read_quorum > c.replicas) {
    return tl::unexpected(fmt::format("read_quorum {} exceeds replicas {}", c.read_quorum, c.replicas));
  }
  if (c.write_quorum > c.replicas) {
    return tl::unexpected(fmt::format("write_quorum {} exceeds replicas {}", c.write_quorum, c.replicas));
  }
  if (c.mode == "lin" && (c.read_quorum != majority(c.replicas) || c.write_quorum != majority(c.replicas))) {
    return tl::unexpected(
        fmt::format("read_quorum {} and write_quorum {} have no effect: mode lin takes majorities, {} of {} replicas",
                    c.read_quorum, c.write_quorum, majority(c.replicas), c.replicas));
  }
  // Killing a node that keeps its data in memory loses a disk; what survives is what W-1 lost disks leave.
  std::vector<std::string> drawn = s.nemeses;  // --kill says whom: then it is meant
  if (!s.kill_targets.empty()) std::erase(drawn, "kill");
  const bool kills = nemesis::any_of(drawn, &nemesis::Nemesis::kills);
  if (kills && c.storage == "memory" && c.write_quorum < 2 && system.can("repair")) {
    return tl::unexpected(fmt::format(
        "nemesis kill with storage memory loses data, and write_quorum {} allows for 0 lost nodes: take storage lmdb, "
        "a write_quorum of 2, or name the targets with --kill",
        c.write_quorum));
  }
  return {};
}

bool has_transactions(const RunSettings& settings) {
  const std::string data = data_of(settings);
  return data == "append" || data == "txn-register";
}

Status check_isolation(const RunSettings& s, const System& system) {
  const std::string& model = s.cluster.isolation;
  if (model == system.default_settings().isolation) return {};
  const auto& known = checkers::transactions::model_names();
  if (!checkers::transactions::model_named(model)) {
    return tl::unexpected(fmt::format("unknown model \"{}\": there are {}", model, fmt::join(known, ", ")));
  }
  if (has_transactions(s)) return {};
  return tl::unexpected(
      fmt::format("--model {} has no effect: the workload is {}, and it is for transactions", model, s.workload));
}

Status check_shape(const RunSettings& s) {
  const bool numbered = has_transactions(s) || data_of(s) == "bank";
  if (s.shape.keys_a_slot != 0 && numbered) {
    return tl::unexpected(fmt::format("--keys-a-slot {} has no effect: the workload is {}, whose keys are numbers",
                                      s.shape.keys_a_slot, s.workload));
  }
  if (data_of(s) == "bank" && (s.keys != 0 || s.shape.key_life != 0)) {
    return tl::unexpected(std::string("--keys and --key-life have no effect: a bank always has the same accounts"));
  }
  const bool bags = data_of(s) == "cart" || data_of(s) == "set";
  if (s.shape.items != 0 && !bags) {
    return tl::unexpected(fmt::format("--items {} has no effect: the workload is {}, and carts and sets have items",
                                      s.shape.items, s.workload));
  }
  if (s.shape.unidentified_percent != 0 && data_of(s) != "counter") {
    return tl::unexpected(fmt::format("--unidentified {} has no effect: the workload is {}, and it is for counters",
                                      s.shape.unidentified_percent, s.workload));
  }
  if (s.shape.txn_length != 0 && !has_transactions(s)) {
    return tl::unexpected(
        fmt::format("--max-txn-length {} has no effect: the workload is {}, and it is for transactions",
                    s.shape.txn_length, s.workload));
  }
  if (s.shape.writes_per_key != 0 && !has_transactions(s) && data_of(s) != "kafka") {
    return tl::unexpected(
        fmt::format("--max-writes-per-key {} has no effect: the workload is {}, and it is for transactions and kafka",
                    s.shape.writes_per_key, s.workload));
  }
  return first_error(
      {check_range("max-txn-length", s.shape.txn_length, 0, 100),
       check_range("max-writes-per-key", s.shape.writes_per_key, 0, 1'000'000),
       check_range("keys", s.keys, 0, kMaxKeys), check_range("keys-a-slot", s.shape.keys_a_slot, 0, kMaxKeys),
       check_range("key-life", s.shape.key_life, 0, 1'000'000), check_range("items", s.shape.items, 0, 100),
       check_range("unidentified", s.shape.unidentified_percent, 0, 100)});
}

Status check_times(const RunSettings& s) {
  auto at_least = [](std::string_view what, Millis value, Millis least) -> Status {
    if (value >= least) return {};
    return tl::unexpected(fmt::format("{} {} is less than {}", what, to_flag(value), to_flag(least)));
  };
  using std::chrono::hours;
  auto at_most = [](std::string_view what, Millis value, Millis most) -> Status {
    if (value <= most) return {};
    return tl::unexpected(fmt::format("{} {} exceeds {}", what, to_flag(value), to_flag(most)));
  };
  if (auto in_range = first_error(
          {at_least("time-limit", s.time_limit, Millis(100)), at_most("time-limit", s.time_limit, hours(24)),
           at_least("nemesis-interval", s.nemesis_interval, Millis(100)),
           at_least("request-timeout", s.cluster.request_timeout, Millis(10)),
           at_most("request-timeout", s.cluster.request_timeout, Millis(60'000)),
           at_least("convergence-limit", s.convergence_limit, Millis(100)),
           check_range("concurrency", s.concurrency, 1, kMaxConcurrency),
           check_range("memory-mb", s.memory_mb, 0, 1 << 20), check_range("send-ahead", s.send_ahead, 0, 100)});
      !in_range) {
    return in_range;
  }
  if (s.rate < 0) return tl::unexpected(fmt::format("rate {} is less than 0", s.rate));
  if (s.rate > 1e6) return tl::unexpected(fmt::format("rate {} exceeds 1000000", s.rate));
  if (s.require_availability && (*s.require_availability < 0 || *s.require_availability > 1)) {
    return tl::unexpected(fmt::format("require-availability {} is not between 0 and 1", *s.require_availability));
  }
  return {};
}

Status check_programs(const RunSettings& s, const System& system) {
  const ProgramSettings& p = s.programs;
  if (p == ProgramSettings{}) return {};
  if (!system.can("standard-streams")) {
    return tl::unexpected(fmt::format("the flags for Maelstrom's nodes have no effect: the target is {}", s.target));
  }
  const bool has_latencies = s.workload == "broadcast" || s.workload == "g-set";
  if (!has_latencies && std::max(p.most_median_latency, p.most_latency) > Millis(0)) {
    return tl::unexpected(
        fmt::format("the workload {} has no stable latencies to limit: broadcast and g-set have", s.workload));
  }
  if (!(p.most_msgs_per_op >= 0 && p.most_msgs_per_op <= 1e9)) {
    return tl::unexpected(fmt::format("require-msgs-per-op {} is not between 0 and 1000000000", p.most_msgs_per_op));
  }
  return first_error(
      {check_range("first-node", p.first_node, 0, 1), check_range("latency in ms", p.latency.count(), 0, 60'000),
       p.topology.empty() ? Status() : check_word("topology", p.topology, maelstrom::kTopologies),
       p.latency_dist.empty()
           ? Status()
           : check_word("distribution of latencies", p.latency_dist, {"constant", "uniform", "exponential"})});
}

// As a promise; empty if there are none.
std::string limits_of_messages(const ProgramSettings& p) {
  std::vector<std::string> limits;
  if (p.most_msgs_per_op > 0)
    limits.push_back(fmt::format("{} messages between servers per operation", p.most_msgs_per_op));
  if (p.most_median_latency > Millis(0))
    limits.push_back("a median stable latency of " + to_flag(p.most_median_latency));
  if (p.most_latency > Millis(0)) limits.push_back("a stable latency of " + to_flag(p.most_latency));
  return limits.empty() ? "" : fmt::format("at most {}", fmt::join(limits, ", "));
}

// What the nemeses, or the lines of a schedule, might do to a node's data: promises are made accordingly.
std::vector<std::string> effects_of(const RunSettings& s) {
  using checkers::Effect;
  using nemesis::Nemesis;
  const auto drawn = [&s](bool Nemesis::*kind) { return nemesis::any_of(s.nemeses, kind); };
  bool kills = drawn(&Nemesis::kills);
  bool wipes =
      drawn(&Nemesis::loses_disks) || drawn(&Nemesis::changes_members) || drawn(&Nemesis::needs_storage_server);
  if (s.schedule) {
    for (const nemesis::FaultEvent& fault : s.schedule->faults) {
      kills = kills || nemesis::kills(fault.action);
      wipes = wipes || nemesis::wipes(fault.action);
    }
  }
  std::vector<std::string> effects;
  if (kills) effects.emplace_back(checkers::to_string(Effect::kDown));
  if (wipes) effects.emplace_back(checkers::to_string(Effect::kDiskLost));
  return effects;
}

}  // namespace

RunSettings default_settings(const System& system) {
  RunSettings settings;
  settings.target = system.name();
  settings.cluster = system.default_settings();
  settings.nodes = system.default_nodes();
  settings.memory_mb = system.memory_mb();
  if (system.can("standard-streams")) settings.convergence_limit = system.settles_within();
  settings.concurrency = kClientsPerNode * settings.nodes;
  for (const workloads::WorkloadInfo& workload : workloads::all_workloads()) {
    settings.workload = workload.name;
    if (system.check(settings.cluster, data_of(settings), settings.nodes)) break;
  }
  return settings;
}

tl::expected<void, std::string> validate(const RunSettings& settings, const System& system) {
  return first_error(
      {check_names(settings), check_mended(settings, system), check_nemeses(settings, system),
       check_quorums(settings, system), check_times(settings), check_upgrade(settings), check_shape(settings),
       check_world(settings, system), check_schedule(settings, system), check_members(settings, system),
       check_retries(settings, system), check_coordination(settings, system), check_isolation(settings, system),
       check_programs(settings, system), system.check(settings.cluster, data_of(settings), settings.nodes)});
}

std::vector<std::string> possible_nemeses(const RunSettings& settings, const System& system) {
  std::vector<std::string> possible;
  for (const nemesis::Nemesis& info : nemesis::all_nemeses()) {
    if (info.name == "none") continue;
    RunSettings tried = settings;
    tried.nemeses = possible;
    tried.nemeses.emplace_back(info.name);
    if (!has_nemesis(tried, "partition")) tried.partition_shape.clear();
    if (!has_nemesis(tried, "kill")) tried.kill_targets.clear();
    tried.cluster.spares = spares_needed(tried);
    if (validate(tried, system) && nemesis::draw_schedule(nemesis_settings(tried))) possible = tried.nemeses;
  }
  return possible.empty() ? std::vector<std::string>{"none"} : possible;
}

std::string data_of(const RunSettings& settings) {
  const auto data = workloads::kind_of(settings.workload);
  return data ? std::string(workloads::name_of(*data)) : settings.workload;  // an unknown one is refused by its name
}

int majority(int replicas) { return replicas / 2 + 1; }

bool by_majorities(const RunSettings& settings) {
  const workloads::WorkloadInfo* workload = workloads::find_workload(settings.workload);
  return settings.cluster.mode == "lin" || (workload != nullptr && !workload->mode.empty());
}

void count_replicas(RunSettings& settings) {
  ClusterSettings& cluster = settings.cluster;
  if (cluster.program.empty()) return;
  cluster.replicas = settings.nodes;
  if (by_majorities(settings)) cluster.read_quorum = cluster.write_quorum = majority(cluster.replicas);
}

workloads::Registers registers(const ClusterSettings& cluster) {
  if (cluster.mode == "lin") return workloads::Registers::kLinear;
  return cluster.plain ? workloads::Registers::kPlain : workloads::Registers::kSiblings;
}

workloads::CartLayout cart_layout(const ClusterSettings& cluster) {
  return cluster.cart_layout == "segregated" ? workloads::CartLayout::kSegregated : workloads::CartLayout::kObject;
}

int spares_needed(const RunSettings& settings) {
  constexpr int kUsual = 2;  // two can join at once
  if (!settings.schedule) return has_changes(settings) ? kUsual : 0;
  const std::vector<std::string> most = node_names(kMaxNodes);
  int last = settings.nodes;
  for (const nemesis::FaultEvent& fault : settings.schedule->faults) {
    if (!nemesis::changes_members(fault.action))
      continue;  // whoever leaves in the end may have joined in a line left out
    for (const std::string& node : fault.nodes) {
      const auto found = std::find(most.begin(), most.end(), node);
      if (found != most.end()) last = std::max(last, static_cast<int>(found - most.begin()) + 1);
    }
  }
  return last - settings.nodes;
}

std::vector<std::string> node_names(int nodes, int first) {
  std::vector<std::string> names;
  for (int i = 0; i < nodes; ++i) names.push_back(fmt::format("n{}", first + i));
  return names;
}

bool has_final_reads(const RunSettings& settings) {
  constexpr std::string_view kWithout[] = {"echo", "unique-ids", "lin-kv", "txn-list-append", "txn-rw-register"};
  return !settings.programs.as_maelstrom ||
         std::find(std::begin(kWithout), std::end(kWithout), settings.workload) == std::end(kWithout);
}

nemesis::Settings nemesis_settings(const RunSettings& settings) {
  nemesis::Settings out;
  out.nemeses = settings.nemeses;
  out.nodes = node_names(settings.nodes, settings.programs.first_node);
  for (int i = 1; i <= settings.cluster.spares; ++i) out.spares.push_back(fmt::format("n{}", settings.nodes + i));
  out.least_members = static_cast<size_t>(settings.cluster.replicas);
  out.seed = settings.cluster.seed;
  out.time_limit = settings.time_limit;
  out.interval = settings.nemesis_interval;
  out.partition_shape = settings.partition_shape;
  out.kill_targets = settings.kill_targets;
  // An acknowledged write outlives W-1 lost disks. Who names the targets goes beyond that on purpose.
  bool loses_disks = settings.cluster.storage == "memory";
  out.write_quorum = settings.cluster.write_quorum;
  if (loses_disks && settings.kill_targets.empty()) out.max_lost_disks = settings.cluster.write_quorum - 1;
  if (loses_disks && has_changes(settings)) {  // N of them may be left, and must know what they agreed on
    const int spare = std::min(settings.cluster.write_quorum - 1, (settings.cluster.replicas - 1) / 2);
    out.max_lost_disks = std::max(1, spare);
  }
  return out;
}

checkers::TestInfo test_info(const RunSettings& settings, const System& system) {
  checkers::TestInfo test;
  test.workload = data_of(settings);
  if (test.workload != settings.workload) test.drawn_by = settings.workload;
  test.nemesis = settings.nemeses;
  test.effects = effects_of(settings);
  test.system = system.name();
  test.seed = settings.cluster.seed;
  test.nodes = node_names(settings.nodes, settings.programs.first_node);
  test.replicas = settings.cluster.replicas;
  test.read_quorum = settings.cluster.read_quorum;
  test.write_quorum = settings.cluster.write_quorum;
  test.mode = settings.cluster.mode;
  test.client_driven = client_driven(settings);
  test.merge = settings.cluster.merge;
  test.segregated_carts = cart_layout(settings.cluster) == workloads::CartLayout::kSegregated;
  test.storage = settings.cluster.storage;
  if (has_transactions(settings)) {
    const std::string& promised = settings.cluster.isolation;
    test.isolation = promised.empty() ? name_of(checkers::transactions::Model{}) : promised;
  }
  test.hints = settings.cluster.hints;
  test.anti_entropy = settings.cluster.anti_entropy;
  test.experiment = settings.cluster.experiment;
  test.capabilities = system.capabilities();
  if (workloads::find_workload(settings.workload)->retried && system.can("request-ids")) {
    test.capabilities.emplace_back("operation-ids");
  }
  if (settings.cluster.one_value()) {
    test.capabilities.erase(std::remove_if(test.capabilities.begin(), test.capabilities.end(),
                                           [](const std::string& c) { return c == "siblings" || c == "contexts"; }),
                            test.capabilities.end());
  }
  if (!has_final_reads(settings)) test.capabilities.emplace_back(checkers::kNoFinalReads);
  test.bug = settings.cluster.bug;
  test.require_availability = settings.require_availability;
  test.convergence_limit = settings.convergence_limit;
  test.promises = checkers::derive_promises(test);
  if (const std::string limits = limits_of_messages(settings.programs); !limits.empty()) {
    test.promises.push_back({"messages", checkers::Promise::Status::kPromised, limits});
  }
  return test;
}

}  // namespace harness
