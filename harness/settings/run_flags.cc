#include "harness/settings/run_flags.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <charconv>
#include <limits>
#include <random>
#include <type_traits>

#include "harness/base/comma_list.h"
#include "harness/base/duration.h"
#include "harness/base/shell.h"
#include "harness/settings/schedule_file.h"

namespace harness {
namespace {

using Status = tl::expected<void, std::string>;
using Written = std::optional<std::string>;

// ---- Kinds of rows: each reads and writes one member of the settings.

template <typename T, typename Owner, typename Settings>
auto& field(Settings& settings, T Owner::*member) {
  if constexpr (std::is_same_v<Owner, ClusterSettings>) {
    return settings.cluster.*member;
  } else if constexpr (std::is_same_v<Owner, workloads::Shape>) {
    return settings.shape.*member;
  } else if constexpr (std::is_same_v<Owner, ProgramSettings>) {
    return settings.programs.*member;
  } else {
    return settings.*member;
  }
}

// Said unless it is empty.
template <typename Owner>
RunFlag text(RunFlag flag, std::string Owner::*member) {
  flag.read = [member](RunSettings& settings, const std::string& typed) -> Status {
    field(settings, member) = typed;
    return {};
  };
  flag.write = [member](const RunSettings& settings) {
    const std::string& value = field(settings, member);
    return value.empty() ? std::nullopt : Written(value);
  };
  return flag;
}

// `most`: of whole numbers; else empty.
std::string no_number(std::string_view name, const std::string& typed, const std::string& most) {
  const std::string wanted = most.empty() ? "a number" : fmt::format("a whole number, {} at most", most);
  return fmt::format("--{} \"{}\": write {}", name, typed, wanted);
}

// Said unless it is 0, which stands for "as it comes", or `always`.
template <typename Owner, typename Number>
RunFlag number(RunFlag flag, Number Owner::*member, bool always = false) {
  flag.read = [member, name = flag.name](RunSettings& settings, const std::string& typed) -> Status {
    Number value{};
    const char* end = typed.data() + typed.size();
    const auto [rest, error] = std::from_chars(typed.data(), end, value);
    if (error != std::errc() || rest != end) {
      std::string most;
      if constexpr (std::is_integral_v<Number>) most = std::to_string(std::numeric_limits<Number>::max());
      return tl::unexpected(no_number(name, typed, most));
    }
    field(settings, member) = value;
    return {};
  };
  flag.write = [member, always](const RunSettings& settings) {
    const Number value = field(settings, member);
    return always || value != Number{} ? Written(fmt::format("{}", value)) : std::nullopt;
  };
  return flag;
}

template <typename Owner>
RunFlag duration(RunFlag flag, Millis Owner::*member) {
  flag.read = [member, name = flag.name](RunSettings& settings, const std::string& typed) -> Status {
    const auto time = parse_duration(typed);
    if (!time) return tl::unexpected(fmt::format("--{}: {}", name, time.error()));
    field(settings, member) = *time;
    return {};
  };
  flag.write = [member](const RunSettings& settings) { return Written(to_flag(field(settings, member))); };
  return flag;
}

// Said unless it is 0. A plain number means milliseconds, as in Maelstrom.
RunFlag milliseconds_of(RunFlag flag, Millis ProgramSettings::*member) {
  flag = duration(std::move(flag), member);
  flag.read = [read = flag.read](RunSettings& settings, const std::string& typed) {
    const bool plain = !typed.empty() && typed.find_first_not_of("0123456789") == std::string::npos;
    return read(settings, plain ? typed + "ms" : typed);
  };
  flag.write = [member, write = flag.write](const RunSettings& settings) {
    return settings.programs.*member == Millis(0) ? std::nullopt : write(settings);
  };
  return flag;
}

// Sets the member to `on`; said when it is so.
template <typename Owner, typename T>
RunFlag choice(RunFlag flag, T Owner::*member, T on) {
  flag.read = [member, on](RunSettings& settings, const std::string& /*typed*/) -> Status {
    field(settings, member) = on;
    return {};
  };
  flag.write = [member, on](const RunSettings& settings) {
    return field(settings, member) == on ? Written("") : std::nullopt;
  };
  return flag;
}

RunFlag range(RunFlag flag, std::chrono::microseconds WorldSettings::*shortest,
              std::chrono::microseconds WorldSettings::*longest) {
  flag.read = [shortest, longest, name = flag.name](RunSettings& settings, const std::string& typed) -> Status {
    const auto ends = parse_range(typed);
    if (!ends) return tl::unexpected(fmt::format("--{} {}", name, ends.error()));
    settings.world.*shortest = ends->first;
    settings.world.*longest = ends->second;
    return {};
  };
  flag.write = [shortest, longest](const RunSettings& settings) -> Written {
    const WorldSettings usual, &world = settings.world;
    if (world.*shortest == usual.*shortest && world.*longest == usual.*longest) return std::nullopt;
    return fmt::format("{}us-{}us", (world.*shortest).count(), (world.*longest).count());
  };
  return flag;
}

// What does not belong to the run itself, and is never written.
template <typename Member>
RunFlag outside(RunFlag flag, Member RunSettings::*member) {
  flag.read = [member](RunSettings& settings, const std::string& typed) -> Status {
    if constexpr (std::is_same_v<Member, bool>) {
      settings.*member = true;
    } else {
      settings.*member = typed;
    }
    return {};
  };
  return flag;
}

RunFlag unwritten(RunFlag flag) {
  flag.write = nullptr;
  return flag;
}

RunFlag first_node(RunFlag flag) {
  flag = number(std::move(flag), &ProgramSettings::first_node);
  flag.write = [](const RunSettings& s) {
    return s.programs.first_node == 1 ? std::nullopt : Written(std::to_string(s.programs.first_node));
  };
  return flag;
}

Status read_share(RunSettings& settings, const std::string& text) {
  constexpr uint32_t kMostParts = 1u << 20;
  sim::Share& share = settings.world.drawn;
  const char* end = text.data() + text.size();
  const auto [slash, error] = std::from_chars(text.data(), end, share.part);
  if (error == std::errc() && slash != end && *slash == '/') {
    const auto [rest, wrong] = std::from_chars(slash + 1, end, share.of);
    const bool good = wrong == std::errc() && rest == end && share.of <= kMostParts;
    if (good && share.part < share.of) return {};
  }
  return tl::unexpected(
      fmt::format("--sim-drawn \"{}\": write the part and how many there are, as in 3/8; parts count from 0, and "
                  "there are at most {}",
                  text, kMostParts));
}

Status read_seed(RunSettings& settings, const std::string& text) {
  const char* end = text.data() + text.size();
  const auto [rest, error] = std::from_chars(text.data(), end, settings.cluster.seed);
  if (error == std::errc() && rest == end) return {};
  return tl::unexpected(
      fmt::format("--seed \"{}\": write a number from 0 to {}", text, std::numeric_limits<uint64_t>::max()));
}

Status read_availability(RunSettings& settings, const std::string& text) {
  double share = 0;
  const char* end = text.data() + text.size();
  const auto [rest, error] = std::from_chars(text.data(), end, share);
  if (error != std::errc() || rest != end) {
    return tl::unexpected(fmt::format("--require-availability \"{}\": write a share from 0 to 1, as 0.95", text));
  }
  settings.require_availability = share;
  return {};
}

Status read_schedule_into(RunSettings& settings, const std::string& path) {
  auto schedule = read_schedule(path);
  if (!schedule) return tl::unexpected(schedule.error());
  settings.schedule = std::move(*schedule);
  settings.schedule_file = schedule_file(path);
  return {};
}

constexpr std::string_view kWhat = "What to test";
constexpr std::string_view kCluster = "The cluster";
constexpr std::string_view kLoad = "Operations and faults";
constexpr std::string_view kVerdict = "The verdict";
constexpr std::string_view kOutput = "Output";

std::vector<RunFlag> make_flags() {
  using Cluster = ClusterSettings;
  using workloads::Shape;
  const std::string strict = "strict", sloppy = "sloppy", lin = "lin";
  return {
      // ---- What to test
      text({"workload", "NAME", kWhat, "what clients do; see harness list workloads (default cart)"},
           &RunSettings::workload),
      {.name = "nemesis",
       .argument = "LIST",
       .group = kWhat,
       .help = "none, a comma list, or all that fit; see harness list nemeses (default none)",
       .read = [](RunSettings& s, const std::string& typed) -> Status {
         s.nemeses = comma_list(typed);
         return {};
       },
       .write = [](const RunSettings& s) { return Written(fmt::format("{}", fmt::join(s.nemeses, ","))); }},
      text({.name = "target",
            .argument = "SYSTEM",
            .group = kWhat,
            .help = "dynamo, redis: one redis-server, maelstrom, or a file NAME.toml",
            .usual = "dynamo"},
           &RunSettings::target),
      {.name = "bin",
       .argument = "PROGRAM",
       .group = kWhat,
       .help = "with --target maelstrom: the node's program and its arguments",
       .read = [](RunSettings& s, const std::string& typed) -> Status {
         s.cluster.program = words_of(typed);
         return {};
       },
       .write =
           [](const RunSettings& s) {
             return s.cluster.program.empty() ? std::nullopt : Written(command_of(s.cluster.program));
           }},
      text({"bug", "NAME", kWhat, "plant a bug in every node; see harness list bugs"}, &Cluster::bug),
      text({"mend", "FILE", kWhat, "a library that stands in for a part of every node, as in the course (node/mend/)"},
           &Cluster::mend),
      number({"rare-paths", "N", kWhat,
              "for tests: nodes take their rare code paths often, others for each number (dynamo-node --help)"},
             &Cluster::rare_paths),
      outside({"sim", "", kWhat, "in a simulated world, on virtual time: the same seed gives the same run"},
              &RunSettings::sim),
      text({"upgrade-from", "PROGRAM", kWhat,
            "what nodes run until the nemesis upgrade replaces it: an earlier dynamo-node"},
           &RunSettings::upgrade_from),
      {.name = "schedule",
       .argument = "FILE",
       .group = kWhat,
       .help = "repeat the operations and faults of a schedule, or of a run's folder, with the settings in its header",
       .read = read_schedule_into},
      // ---- The cluster
      number({"nodes", "COUNT", kCluster, "nodes, each a process on a host of its own (default 5)"},
             &RunSettings::nodes, true),
      number({"replicas", "N", kCluster, "N: copies of each key (default 3)"}, &Cluster::replicas, true),
      number({"read-quorum", "R", kCluster, "R: replies that a read waits for (default 2)"}, &Cluster::read_quorum,
             true),
      number({"write-quorum", "W", kCluster, "W: acknowledgements that a write waits for (default 2)"},
             &Cluster::write_quorum, true),
      choice({"sloppy", "", kCluster, "other nodes stand in for homes that cannot be reached (default)"},
             &Cluster::mode, sloppy),
      choice({.name = "strict", .group = kCluster, .help = "only the N homes of a key count", .excludes = {"sloppy"}},
             &Cluster::mode, strict),
      choice({.name = "lin",
              .group = kCluster,
              .help = "registers are linearizable, by majorities, whatever R and W are",
              .excludes = {"sloppy", "strict"}},
             &Cluster::mode, lin),
      choice({.name = "plain",
              .group = kCluster,
              .help = "registers have one value, by GET and SET, instead of siblings",
              .excludes = {"lin"}},
             &Cluster::plain, true),
      text({"merge", "NAME", kCluster,
            "carts and sets: observed-remove, union or last-write-wins (default observed-remove)"},
           &Cluster::merge),
      text({"cart-layout", "NAME", kCluster,
            "carts: object, one key for each; segregated, a key for each item of one (default object)"},
           &Cluster::cart_layout),
      text({"ring", "KIND", kCluster,
            "tokens:64, so many virtual nodes each; equal:256, so many equal partitions (default tokens:64)"},
           &Cluster::ring),
      text({"storage", "NAME", kCluster,
            "lmdb; redis or redis-everysec, a Redis under each node; memory, lost with the process (default lmdb)"},
           &Cluster::storage),
      range({"sim-latency", "RANGE", kCluster, "with --sim: how long a message takes (default 200us-2ms)"},
            &WorldSettings::shortest_latency, &WorldSettings::longest_latency),
      range({"sim-sync", "RANGE", kCluster, "with --sim: how long a sync of a disk takes (default 100us-2ms)"},
            &WorldSettings::shortest_sync, &WorldSettings::longest_sync),
      {.name = "sim-drawn",
       .argument = "PART/OF",
       .group = kCluster,
       .help = "with --sim: draw only one in OF of these times, those of part PART; others are shortest (default 0/1)",
       .read = read_share,
       .write = [](const RunSettings& s) -> Written {
         const sim::Share& drawn = s.world.drawn;
         return drawn == sim::Share{} ? std::nullopt : Written(fmt::format("{}/{}", drawn.part, drawn.of));
       }},
      choice({"no-hints", "", kCluster, "no hinted handoff"}, &Cluster::hints, false),
      choice({"no-anti-entropy", "", kCluster, "replicas do not compare themselves"}, &Cluster::anti_entropy, false),
      choice({"background-repair", "", kCluster, "reads are answered before they repair replicas that are behind"},
             &Cluster::repair_first, false),
      text({"experiment", "NAME", kCluster,
            "non-expanding: requests reach R or W random homes only; strict, no hints, no anti-entropy"},
           &Cluster::experiment),
      duration({"request-timeout", "TIME", kCluster,
                "a node answers a request within this time (default 1s, or the target file's)"},
               &Cluster::request_timeout),
      number({"memory-mb", "MIB", kCluster,
              "a node whose processes use more memory is killed (default 2048, or the target file's)"},
             &RunSettings::memory_mb),
      // ---- Operations and faults
      duration({"time-limit", "TIME", kLoad, "length of the main phase (default 20s)"}, &RunSettings::time_limit),
      number({"rate", "OPS", kLoad, "operations a second of all clients; 0: as fast as possible (default 200)"},
             &RunSettings::rate, true),
      {.name = "concurrency",
       .argument = "COUNT",
       .group = kLoad,
       .help = "clients, or 2n: two for each node (default 2n)",
       .read = [](RunSettings& s, const std::string& typed) -> Status {
         const auto clients = parse_concurrency(typed, s.nodes);
         if (!clients) return tl::unexpected(clients.error());
         s.concurrency = *clients;
         return {};
       },
       .write = [](const RunSettings& s) { return Written(std::to_string(s.concurrency)); }},
      number({"send-ahead", "PERCENT", kLoad,
              "with --sim: share of additions that a read follows without waiting for the answer (default 0)"},
             &RunSettings::send_ahead),
      number({"keys", "COUNT", kLoad, "keys in use at a time (default: two for each client)"}, &RunSettings::keys),
      number({"keys-a-slot", "COUNT", kLoad, "keys that share a slot, and so their homes (default: by chance)"},
             &Shape::keys_a_slot),
      number({"key-life", "COUNT", kLoad, "operations on a key before it is retired, at most (default: some hundred)"},
             &Shape::key_life),
      number({"items", "COUNT", kLoad, "carts and sets: number of different items, 1 or more (default: all)"},
             &Shape::items),
      number({"unidentified", "PERCENT", kLoad,
              "counters: share of increments without identity, which are never retried (default 0)"},
             &Shape::unidentified_percent),
      number({"max-txn-length", "COUNT", kLoad, "transactions: steps of one, at most (default: as they come, up to 9)"},
             &Shape::txn_length),
      number({"max-writes-per-key", "COUNT", kLoad,
              "transactions and kafka: writes to a key before it is retired (default: kafka 16)"},
             &Shape::writes_per_key),
      text({"coordination", "WHO", kLoad,
            "server: each client asks one node for all keys; client: it asks a home of the key (default server)"},
           &RunSettings::coordination),
      duration({"nemesis-interval", "TIME", kLoad, "mean time between two faults of a kind (default 4s)"},
               &RunSettings::nemesis_interval),
      text({"partition", "SHAPE", kLoad,
            "isolate-one, halves, majorities-ring, bridge, one-way; or some of them (default: all)"},
           &RunSettings::partition_shape),
      text({"kill", "TARGETS", kLoad, "how many nodes at once: one, minority or all (default: drawn)"},
           &RunSettings::kill_targets),
      {.name = "seed",
       .argument = "NUMBER",
       .group = kLoad,
       .help = "of all random choices (default: drawn, and printed)",
       .read = read_seed,
       .write = [](const RunSettings& s) { return Written(std::to_string(s.cluster.seed)); }},
      // ---- The verdict
      text({"model", "NAME", kVerdict,
            "transactions: how they must be isolated, as in snapshot-isolation (default: as the target promises)"},
           &Cluster::isolation),
      duration({"convergence-limit", "TIME", kVerdict,
                "replicas must be equal this long after the last fault (default 30s; Maelstrom's nodes 5s)"},
               &RunSettings::convergence_limit),
      {.name = "require-availability",
       .argument = "SHARE",
       .group = kVerdict,
       .help = "least share of operations that must be answered, 0 to 1 (default: reported only)",
       .read = read_availability,
       .write =
           [](const RunSettings& s) {
             return s.require_availability ? Written(fmt::format("{}", *s.require_availability)) : std::nullopt;
           }},
      {.name = "live",
       .group = kVerdict,
       .help = "check what can be checked while the run goes on, not only at its end",
       .read = [](RunSettings& s, const std::string& /*typed*/) -> Status {
         s.live = true;
         return {};
       },
       .write = [](const RunSettings& s) { return s.live && !s.fail_fast ? Written("") : std::nullopt; }},
      choice({"fail-fast", "", kVerdict, "the same, and stop the run at the first violation"}, &RunSettings::fail_fast,
             true),
      // ---- Maelstrom's nodes
      choice({"as-maelstrom", "", kProgramFlags,
              "Maelstrom's rules for fields, reads and final reads, as harness test has them"},
             &ProgramSettings::as_maelstrom, true),
      first_node({"first-node", "NUMBER", kProgramFlags, "0: the nodes are n0, n1, … (default 1)"}),
      text({"topology", "SHAPE", kProgramFlags,
            "broadcast: grid, line, total, tree, tree2, tree3 or tree4 (default total)"},
           &ProgramSettings::topology),
      milliseconds_of(
          {"latency", "MILLIS", kProgramFlags, "mean delay of messages among nodes and services (default 0)"},
          &ProgramSettings::latency),
      text(
          {"latency-dist", "TYPE", kProgramFlags, "of that delay: constant, uniform or exponential (default constant)"},
          &ProgramSettings::latency_dist),
      number({"require-msgs-per-op", "COUNT", kProgramFlags,
              "most messages between servers per operation (default: reported only)"},
             &ProgramSettings::most_msgs_per_op),
      milliseconds_of({"require-median-latency", "MILLIS", kProgramFlags,
                       "broadcast and g-set: limit of the median stable latency"},
                      &ProgramSettings::most_median_latency),
      milliseconds_of(
          {"require-max-latency", "MILLIS", kProgramFlags, "broadcast and g-set: limit of the largest stable latency"},
          &ProgramSettings::most_latency),
      unwritten(choice({"log-stderr", "", kProgramFlags, "print what nodes write to their standard error"},
                       &ProgramSettings::log_stderr, true)),
      unwritten(choice({"log-net-send", "", kProgramFlags, "print each message that a node sends"},
                       &ProgramSettings::log_sent, true)),
      unwritten(choice({"log-net-recv", "", kProgramFlags, "print each message that a node receives"},
                       &ProgramSettings::log_received, true)),
      // ---- Output
      outside({.name = "store", .argument = "DIR", .group = kOutput, .help = "folder for runs", .usual = "store"},
              &RunSettings::store),
      outside({"json", "", kOutput, "results on standard output, everything else on standard error"},
              &RunSettings::json),
      outside({"trace", "FILE", kOutput, "with --sim: write a line for each event, to compare two runs"},
              &RunSettings::trace),
      outside({"keep-running", "", kOutput, "leave the cluster up after the verdict, until ctrl-C"},
              &RunSettings::keep_running),
      outside({.name = "dashboard",
               .argument = "[IP:PORT]",
               .group = kOutput,
               .help = "show the run in a browser while it goes on (at 127.0.0.1:8420, or the next free port)"},
              &RunSettings::dashboard),
      outside({.name = "verbose",
               .group = kOutput,
               .help = "print every fault, every comparison of replicas, the nodes' command lines",
               .letter = "v"},
              &RunSettings::verbose),
  };
}

}  // namespace

const std::vector<RunFlag>& run_flags() {
  static const std::vector<RunFlag> all = make_flags();
  return all;
}

tl::expected<void, std::string> read_flags(const TypedFlags& typed, RunSettings& settings) {
  for (const RunFlag& flag : run_flags()) {
    const auto value = typed.find(flag.name);
    if (value == typed.end()) continue;
    if (auto read = flag.read(settings, value->second); !read) return tl::unexpected(read.error());
  }
  return {};
}

tl::expected<RunSettings, std::string> settings_of(const TypedFlags& typed, const System& system) {
  RunSettings s = default_settings(system);
  const auto is_typed = [&typed](std::string_view name) { return typed.find(name) != typed.end(); };
  if (auto read = read_flags(typed, s); !read) return tl::unexpected(read.error());
  // What follows from some flags where others were not typed.
  const workloads::WorkloadInfo* workload = workloads::find_workload(s.workload);
  if (workload != nullptr && !workload->mode.empty()) s.cluster.mode = workload->mode;
  if (system.can("one-copy") && s.cluster.mode == "strict") s.cluster.mode = "lin";
  if (s.cluster.mode == "lin") s.cluster.plain = false;  // implied, and a schedule that names both is refused
  if (system.can("standard-streams") && !is_typed("replicas")) s.cluster.replicas = s.nodes;
  if (by_majorities(s)) {
    if (!is_typed("read-quorum")) s.cluster.read_quorum = majority(s.cluster.replicas);
    if (!is_typed("write-quorum")) s.cluster.write_quorum = majority(s.cluster.replicas);
    if (is_typed("lin") && !is_typed("workload")) s.workload = "register";
  }
  if (is_typed("experiment")) {  // what would mend what it measures is off, unless somebody asks for it
    s.cluster.hints = s.cluster.anti_entropy = false;
    if (!is_typed("sloppy") && !is_typed("lin")) s.cluster.mode = "strict";
  }
  if (!is_typed("concurrency")) s.concurrency = kClientsPerNode * s.nodes;
  if (!is_typed("seed")) s.cluster.seed = std::random_device()() % 1'000'000;  // short enough to be typed
  s.live = s.live || s.fail_fast;
  s.all_nemeses = s.nemeses == std::vector<std::string>{"all"};
  if (s.all_nemeses) s.nemeses = possible_nemeses(s, system);
  s.cluster.spares = spares_needed(s);
  if (system.can("standard-streams") && s.cluster.program.empty()) {
    return tl::unexpected(fmt::format("--target {} needs --bin PROGRAM: the node, as ./node.py", s.target));
  }
  if (!system.can("standard-streams") && !s.cluster.program.empty()) {
    return tl::unexpected(
        fmt::format("--bin {} has no effect: the target is {}", command_of(s.cluster.program), s.target));
  }
  if (auto valid = validate(s, system); !valid) return tl::unexpected(valid.error());
  return s;
}

std::vector<Flag> all_flags(const RunSettings& settings) {
  std::vector<Flag> flags;
  for (const RunFlag& flag : run_flags()) {
    if (flag.write == nullptr) continue;
    if (auto value = flag.write(settings)) flags.push_back({std::string(flag.name), std::move(*value)});
  }
  return flags;
}

std::string command_line(const RunSettings& settings, const System& system) {
  RunSettings defaults = default_settings(system);
  defaults.concurrency = kClientsPerNode * settings.nodes;
  const std::vector<Flag> usual = all_flags(defaults);
  std::string line = program_name() + " run";
  for (const Flag& flag : all_flags(settings)) {
    const bool must_say = flag.name == "workload" || flag.name == "nemesis" || flag.name == "seed" ||
                          (flag.name == "target" && flag.value != "dynamo");
    const bool as_usual = flag.name == "target" || std::find(usual.begin(), usual.end(), flag) != usual.end();
    if (as_usual && !must_say) continue;
    line += " --" + flag.name;
    if (!flag.value.empty()) line += " " + shell_quoted(flag.value);
  }
  if (settings.sim) line += " --sim";
  if (settings.schedule) line += " --schedule " + shell_quoted(settings.schedule_file.string());
  return line;
}

std::string schedule_header(const RunSettings& settings) {
  std::string line;
  for (const Flag& flag : all_flags(settings)) {
    line += (line.empty() ? "" : " ") + flag.name;
    if (!flag.value.empty()) line += "=" + shell_quoted(flag.value);
  }
  return line;
}

std::vector<std::string> header_arguments(const std::string& header, const std::vector<std::string>& typed) {
  const auto is_typed = [&typed](std::string_view name) {
    return std::any_of(typed.begin(), typed.end(), [name](const std::string& word) {
      return word.rfind("--", 0) == 0 && std::string_view(word).substr(2, word.find('=') - 2) == name;
    });
  };
  const auto goes_against_typed = [&is_typed](std::string_view name) {
    return std::any_of(run_flags().begin(), run_flags().end(), [&](const RunFlag& flag) {
      const auto excludes = [&flag](std::string_view other) {
        return std::find(flag.excludes.begin(), flag.excludes.end(), other) != flag.excludes.end();
      };
      if (flag.name == name) return std::any_of(flag.excludes.begin(), flag.excludes.end(), is_typed);
      return excludes(name) && is_typed(flag.name);
    });
  };
  std::vector<std::string> arguments;
  for (const std::string& word : words_of(header)) {
    const std::string name = word.substr(0, word.find('='));
    if (!is_typed(name) && !goes_against_typed(name)) arguments.push_back("--" + word);
  }
  return arguments;
}

tl::expected<std::pair<std::chrono::microseconds, std::chrono::microseconds>, std::string> parse_range(
    std::string_view text) {
  std::vector<std::chrono::microseconds> ends;
  for (std::string_view rest = text; ends.size() < 3;) {
    const size_t dash = rest.find('-');
    const std::string_view word = rest.substr(0, dash);
    int64_t number = 0;
    const auto [unit, error] = std::from_chars(word.data(), word.data() + word.size(), number);
    const std::string_view name(unit, static_cast<size_t>(word.data() + word.size() - unit));
    const int64_t factor = name == "us" ? 1 : name == "ms" ? 1'000 : 0;
    if (error != std::errc() || factor == 0 || number < 0 || number > 10'000'000) {
      return tl::unexpected(fmt::format("\"{}\": write 200us-2ms, or 1ms", text));
    }
    ends.emplace_back(number * factor);
    if (dash == std::string_view::npos) break;
    rest.remove_prefix(dash + 1);
  }
  if (ends.size() > 2 || ends.front() > ends.back()) {
    return tl::unexpected(fmt::format("\"{}\": write the shortest and the longest time, as in 200us-2ms", text));
  }
  return std::pair(ends.front(), ends.back());
}

tl::expected<int, std::string> parse_concurrency(const std::string& text, int nodes) {
  int number = 0;
  auto [rest, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  std::string_view unit(rest, static_cast<size_t>(text.data() + text.size() - rest));
  if (error == std::errc::result_out_of_range || number > kMaxConcurrency) {
    return tl::unexpected(fmt::format("concurrency {} exceeds {}", text, kMaxConcurrency));
  }
  if (error != std::errc() || !(unit.empty() || unit == "n") || number < 1) {
    return tl::unexpected(fmt::format("concurrency \"{}\": write a number of clients, or 2n for two a node", text));
  }
  return unit == "n" ? number * nodes : number;
}

}  // namespace harness
