#include "harness/cli/flags.h"

#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <cassert>

#include "harness/base/comma_list.h"
#include "harness/cli/command.h"
#include "harness/settings/subjects.h"

namespace harness {
namespace {

// How some commands take a flag. `run` takes all of run_flags() without a row here, and those rows supply whatever is
// left empty.
struct FlagUse {
  std::string_view name;
  unsigned sets = 0;
  std::string_view usual = {};  // the default, as it would be typed, or kRandom
  std::string_view help = {};
  std::string_view argument = {};
  int max = 0;                  // if not 0, the value is a count from 1 to this
  std::string_view alias = {};  // short names
};

constexpr std::string_view kRandom = "random";  // each seed chooses a value

constexpr FlagUse kFlagUses[] = {
    // What to test
    {"target", kOfSeeds | kOfUp},
    {"bin", kOfSeeds | kOfUp},
    {"bin", kOfTest, "", "the node's executable, or a command such as \"python3 node.py\"", "FILE"},
    {"workload", kOfUp},
    {"workload", kOfTest, "lin-kv", "the workload; see docs/guides/maelstrom.md", "", 0, "-w"},
    {"workload", kOfSeeds, "all",
     "what the clients do, separated by commas; each seed uses one of them (see harness list workloads)", "LIST", 0,
     "-w"},
    {"nemesis", kOfTest},
    {"nemesis", kOfSeeds, "all",
     "faults, separated by commas; each seed uses some of them (with --bin and a required limit: none unless named)"},
    {"sim", kOfTest},
    {"sim", kOfSearch, "", "has no effect: a search is always simulated"},

    // The cluster
    {"nodes", kOfUp, "", "number of nodes (default 5, or as in the target file)"},
    {"nodes", kOfTest, "n1,n2,n3,n4,n5", "number of nodes, which are then named n0, n1, …; or their names", "", 0,
     "-n"},
    {"nodes", kOfSeeds, kRandom,
     "number of nodes; with --bin, they get the names, topology, timeouts and rules of harness test"},
    {"sim-latency", kOfSeeds, kRandom},
    {"sim-sync", kOfSeeds, kRandom},
    {"request-timeout", kOfUp},
    {"request-timeout", kOfSeeds, kRandom},
    {"memory-mb", kOfTest | kOfSeeds | kOfUp},
    {"bug", kOfSeeds | kOfUp},
    {"mend", kOfSeeds},
    {"rare-paths", kOfSeeds, kRandom},
    {"replicas", kOfUp},
    {"replicas", kOfSeeds, kRandom, "N: copies of each key"},
    {"read-quorum", kOfUp},
    {"read-quorum", kOfSeeds, kRandom, "R: replies that a read waits for"},
    {"write-quorum", kOfUp},
    {"write-quorum", kOfSeeds, kRandom, "W: acknowledgements that a write waits for"},
    {"sloppy", kOfUp},
    {"strict", kOfUp},
    {"merge", kOfUp},
    {"merge", kOfSeeds, kRandom, "how concurrent carts and sets are merged: observed-remove, union or last-write-wins"},
    {"plain", kOfSeeds},
    {"cart-layout", kOfSeeds, kRandom},
    {"storage", kOfUp},
    {"storage", kOfTest, "", "with --bin: memory (default), or disk, a private service that replaces the shared ones"},
    {"storage", kOfSeeds, "",
     "lmdb, redis or memory (default: random); with --bin: memory (default), or disk, a private service that replaces "
     "the shared ones"},
    {"ring", kOfUp},
    {"ring", kOfSeeds, kRandom},
    {"no-hints", kOfSeeds | kOfUp},
    {"no-anti-entropy", kOfSeeds | kOfUp},
    {"background-repair", kOfSeeds},

    // Operations and faults
    {"time-limit", kOfTest, "60s"},
    {"time-limit", kOfSeeds, kRandom, "how long the workload runs in each seed"},
    {"rate", kOfUp},
    {"rate", kOfTest, "5", "total operations per second; 0 sends none"},
    {"rate", kOfSeeds, kRandom, "total operations per second; 0 is unlimited, but with --bin it sends none"},
    {"concurrency", kOfUp},
    {"concurrency", kOfTest, "1n"},
    {"concurrency", kOfSeeds, kRandom},
    {"send-ahead", kOfSeeds, kRandom},
    {"coordination", kOfSeeds, kRandom},
    {"keys", kOfTest, "3", "transactions and kafka: number of keys in use at a time"},
    {"keys", kOfSeeds, kRandom, "number of keys in use at a time; with --bin, only for transactions and kafka"},
    {"key-life", kOfTest | kOfSeeds},
    {"keys-a-slot", kOfSeeds, kRandom},
    {"items", kOfSeeds, kRandom},
    {"unidentified", kOfSeeds, kRandom},
    {"value-padding", kOfSeeds, kRandom},
    {"max-txn-length", kOfTest, "4"},
    {"max-txn-length", kOfSeeds},
    {"max-writes-per-key", kOfTest, "16"},
    {"max-writes-per-key", kOfSeeds},
    {"nemesis-interval", kOfTest, "10s", "duration of each fault, and of the pause after it"},
    {"nemesis-interval", kOfSeeds, kRandom,
     "mean time between faults; with --bin, the duration of each fault and of the pause after it"},
    {"partition", kOfSeeds},
    {"kill", kOfSeeds},
    {"aim", kOfSeeds},
    {"fault-length", kOfSeeds, kRandom},
    {"custom", kOfSeeds},
    {"disk-rules", kOfSeeds},
    {"tour", kOfSeeds, "", "with a target file: end each seed with a tour, even if --nemesis leaves out partition"},
    {"seed", kOfTest, "", "seed of the first test; later tests count up from it (default: random)"},

    // The verdict
    {"model", kOfTest, "strict-serializable", "transactions: the isolation levels to check", "LIST"},
    {"model", kOfSeeds},
    {"conflicts", kOfSeeds},
    {"convergence-limit", kOfTest, "10s"},
    {"convergence-limit", kOfSeeds},
    {"require-availability", kOfTest | kOfSeeds},
    {"fail-fast", kOfTest, "", "has no effect: the tests always stop at the first that is not valid"},
    {"time-budget", kOfTest | kOfSeeds},

    // Maelstrom nodes
    {"as-maelstrom", kOfSeeds},
    {"check-failed-cas", kOfTest | kOfSeeds},
    {"first-node", kOfSeeds},
    {"topology", kOfSeeds | kOfUp},
    {"topology", kOfTest, "grid"},
    {"latency", kOfTest | kOfSeeds},
    {"latency-dist", kOfTest | kOfSeeds},
    {"require-msgs-per-op", kOfTest | kOfSeeds},
    {"require-median-latency", kOfTest | kOfSeeds},
    {"require-max-latency", kOfTest | kOfSeeds},
    {"invariants", kOfTest | kOfSeeds},
    {"log-stderr", kOfTest},
    {"log-net-send", kOfTest},
    {"log-net-recv", kOfTest},

    // How many runs, and which
    {"runs", kOfRun, "1", "number of runs, with consecutive seeds", "COUNT", 1'000'000},
    {"runs", kOfTest, "1", "number of tests; stops at the first that is not valid", "COUNT", 1'000'000},
    {"runs", kOfSearch, "", "number of seeds to run", "COUNT", 1'000'000'000},
    {"time", kOfSearch, "", "how long to search (default 1m, or with --runs no limit)", "TIME"},
    {"jobs", kOfSearch, "", "parallel runs, up to 256 (default: one per processor)", "COUNT", 256},
    {"seed", kOfSearch, "1", "the first seed"},
    {"from", kOfSearch, "",
     "with a target file: the first seed replays another up to a fault, and goes on from there, as in "
     "'12 @3.250s kill n1'; a search prints this flag where a finding needs it",
     "ORIGIN"},
    {"mode", kOfSeeds, kRandom, "for the built-in store, or carts with --bin: sloppy, strict or lin", "MODE"},
    {"independent", kOfSeeds, "",
     "with a target file: no seed continues the run of an earlier one, so each depends only on its number"},
    {"no-tour", kOfSeeds, "", "with a target file: do not end seeds by cutting off each node in turn"},
    {"first-only", kOfSearch, "", "stop at the first failing seed, and report only one of its violations"},
    {"shrink-time", kOfSearch, "",
     "time to shrink each kind of failure; 0s turns shrinking off (default 30s, or 3m with a target file)", "TIME"},
    {"known", kOfSearch, "",
     "a file with the names of known findings, one per line; they are counted, but do not change the exit code",
     "FILE"},

    // Output
    {"store", kOfTest | kOfSearch, "store"},
    {"json", kOfTest | kOfSearch},
    {"verbose", kOfTest},
    {"junit", kOfRun | kOfTest | kOfSearch, "", "also write the verdicts as JUnit XML, for a CI system", "FILE"},
    {"listen", kOfUp, "",
     "address of the dashboard; port 0 picks any free port (default 127.0.0.1:8420, or the next free port)", "IP:PORT"},
    {"scene", kOfUp, "",
     "step through a prepared failure: lost-milk, siblings, stale-read, removed-item-returns, or a file", "NAME"},
};

// The row of run_flags(), with what `use` changes in it.
RunFlag flag_for(const FlagUse& use) {
  const auto of_run = std::ranges::find(run_flags(), use.name, &RunFlag::name);
  const bool is_only_of_fuzz = (use.sets & ~(kOfSeeds | kOfSearch)) == 0;
  RunFlag flag = of_run != run_flags().end()
                     ? *of_run
                     : RunFlag{.name = use.name, .group = is_only_of_fuzz ? "The search" : kOutputFlags};
  if (!use.usual.empty()) {
    flag.usual = use.usual;
    flag.help = flag.help.substr(0, flag.help.rfind(" (default"));
  }
  if (!use.help.empty()) flag.help = use.help;
  if (!use.argument.empty()) flag.argument = use.argument;
  if (!use.alias.empty()) flag.alias = use.alias;
  return flag;
}

// As in Jepsen, each --nemesis adds to those before it. `none` starts again.
std::string joined_nemeses(const std::string& before, const std::string& more) {
  if (before.empty() || before == "none" || more == "none") return more;
  std::string all = before;
  for (const std::string& name : comma_list(more)) {
    if (std::ranges::count(comma_list(all), name) == 0) all += "," + name;
  }
  return all;
}

// As in Maelstrom, names add up, and a count overrides them.
std::string joined_nodes(const std::string& before, const std::string& more) {
  if (before.empty() || is_node_count(more)) return more;
  return is_node_count(before) ? before : before + "," + more;
}

using Join = std::string (*)(const std::string& before, const std::string& more);

CLI::Option* add_row(CLI::App& app, const RunFlag& flag, TypedFlags& typed, Join join = nullptr) {
  const std::string key(flag.name), help(flag.help);
  const std::string names = fmt::format("{}{}--{}", flag.alias, flag.alias.empty() ? "" : ",", key);
  if (key == "nemesis") join = joined_nemeses;
  const auto store = [&typed, key, join](const std::vector<std::string>& values) {
    for (const std::string& value : values) typed[key] = join != nullptr ? join(typed[key], value) : value;
    return true;
  };
  const auto switch_on = [&typed, key] { typed[key] = ""; };
  app.option_defaults()->multi_option_policy(CLI::MultiOptionPolicy::TakeLast);
  CLI::Option* option = flag.argument.empty()
                            ? app.add_flag_callback(names, switch_on, help)
                            : app.add_option(names, store, help)->type_name(std::string(flag.argument));
  option->group(std::string(flag.group));
  if (join != nullptr) option->multi_option_policy(CLI::MultiOptionPolicy::TakeAll);
  if (flag.argument.starts_with('[')) option->expected(0, 1);
  if (!flag.usual.empty()) option->default_str(std::string(flag.usual));
  for (const std::string_view other : flag.excludes) {
    if (CLI::Option* excluded = app.get_option_no_throw(fmt::format("--{}", other))) option->excludes(excluded);
  }
  return option;
}

}  // namespace

void add_run_flags(CLI::App& app, TypedFlags& typed, const std::function<bool(const RunFlag&)>& wanted) {
  for (const RunFlag& flag : run_flags()) {
    if (!wanted || wanted(flag)) add_row(app, flag, typed);
  }
}

void add_flags(CLI::App& app, FlagSet set, TypedFlags& typed) {
  if (set == kOfRun) add_run_flags(app, typed);
  for (const FlagUse& use : kFlagUses) {
    if ((use.sets & set) == 0) continue;
    CLI::Option* option =
        add_row(app, flag_for(use), typed, set == kOfTest && use.name == "nodes" ? joined_nodes : nullptr);
    if (use.max == 0) continue;
    // CLI11 also reads numbers such as 0x10. The commands get decimal ones.
    option->check(from_one_to(use.max))->transform([](const std::string& text) {
      int count = 0;
      return CLI::detail::lexical_cast(text, count) ? std::to_string(count) : text;
    });
  }
}

TypedFlags with_defaults(FlagSet set, TypedFlags typed) {
  for (const FlagUse& use : kFlagUses) {
    if ((use.sets & set) != 0 && !use.usual.empty() && use.usual != kRandom) typed.emplace(use.name, use.usual);
  }
  return typed;
}

std::vector<std::string> arguments_of(FlagSet set, const TypedFlags& typed) {
  std::vector<std::string> arguments;
  for (const FlagUse& use : kFlagUses) {
    const auto given = typed.find(use.name);
    if ((use.sets & set) == 0 || given == typed.end()) continue;
    arguments.push_back("--" + given->first);
    if (!flag_for(use).argument.empty()) arguments.push_back(given->second);
  }
  return arguments;
}

std::optional<std::string> take_flag(TypedFlags& flags, std::string_view name) {
  const auto given = flags.find(name);
  return given == flags.end() ? std::nullopt : std::optional(flags.extract(given).mapped());
}

void add_search_flag(CLI::App& app, std::string_view name, std::string& value) {
  const auto* use = std::ranges::find_if(
      kFlagUses, [name](const FlagUse& each) { return each.name == name && (each.sets & kOfSearch) != 0; });
  assert(use != std::end(kFlagUses));
  app.add_option(fmt::format("--{}", name), value, std::string(use->help))->type_name(std::string(use->argument));
}

bool is_node_count(const std::string& nodes) { return nodes.find_first_not_of("-0123456789") == std::string::npos; }

CLI::Validator from_one_to(int max) { return CLI::Range(1, max).description(""); }

}  // namespace harness
