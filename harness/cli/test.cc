// harness test: Maelstrom's command line and defaults, translated into the flags of `harness run`.
#include "harness/cli/test.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <cmath>
#include <filesystem>

#include "checkers/transactions/models.h"
#include "harness/base/comma_list.h"
#include "harness/base/duration.h"
#include "harness/base/shell.h"
#include "harness/cli/command.h"
#include "harness/cli/series.h"
#include "harness/cli/slips.h"
#include "harness/session/run.h"

namespace harness {
namespace {

constexpr const char* kTestExamples = R"(Examples
  harness test -w echo --bin ./node --node-count 1 --time-limit 10
  harness test -w broadcast --bin ./node --node-count 25 --time-limit 20 \
    --rate 100 --latency 100
  harness test -w kafka --bin ./node --node-count 2 --concurrency 2n \
    --time-limit 20 --rate 1000
  harness test -w broadcast --bin ./node --node-count 5 --nemesis partition \
    --sim --seed 7

A line of Maelstrom's runs with only the name of the program changed. Each test
prints the `harness run` that repeats it, which has more flags. What differs
from Maelstrom: docs/maelstrom.md.
)";

bool means_the_same(const RunFlag& flag) {
  constexpr std::string_view kOthers[] = {"sim", "store", "json", "verbose"};
  if (flag.group == kProgramFlags)
    return flag.name != "as-maelstrom" && flag.name != "first-node" && flag.name != "topology";
  return std::find(std::begin(kOthers), std::end(kOthers), flag.name) != std::end(kOthers);
}

std::string as_milliseconds(double seconds) { return fmt::format("{}ms", std::llround(seconds * 1000)); }

// Returns the strongest consistency model in a comma-separated list: the model that implies all the others.
tl::expected<std::string, std::string> strongest_model(const std::string& list) {
  using namespace checkers::transactions;
  const std::vector<std::string> names = comma_list(list);
  for (const std::string& name : names) {
    if (!model_named(name)) {
      return tl::unexpected(fmt::format("unknown model \"{}\": there are {}", name, fmt::join(model_names(), ", ")));
    }
  }
  for (const std::string& name : names) {
    const auto follows = [&name](const std::string& other) { return implies(*model_named(name), *model_named(other)); };
    if (std::all_of(names.begin(), names.end(), follows)) return name;
  }
  return tl::unexpected(
      fmt::format("--consistency-models \"{}\": none of them implies the others; test each by itself", list));
}

// Returns the names of the nodes: n0, n1, … with --node-count, otherwise those of --nodes, and by default n1 to n5.
tl::expected<std::vector<std::string>, std::string> nodes_of(const TestFlags& flags) {
  if (flags.node_count) return node_names(*flags.node_count, 0);
  if (flags.nodes.empty()) return node_names(5);
  for (const int first : {0, 1}) {
    if (flags.nodes == node_names(static_cast<int>(flags.nodes.size()), first)) return flags.nodes;
  }
  return tl::unexpected(
      fmt::format("--nodes {}: nodes are called n0, n1, … or n1, n2, …, in this order", fmt::join(flags.nodes, ",")));
}

// Translates Maelstrom's nemesis flags. --nemesis-interval is doubled, because a fault lasts for the whole interval in
// Maelstrom, but only for half of it in `harness run`.
void add_nemesis(const TestFlags& flags, size_t nodes, TypedFlags& run) {
  std::vector<std::string> nemeses = flags.nemesis.empty() ? std::vector<std::string>() : comma_list(flags.nemesis);
  if (nodes == 1) std::erase(nemeses, "partition");  // a single node cannot be partitioned
  if (nemeses.empty()) return;
  run["nemesis"] = fmt::format("{}", fmt::join(nemeses, ","));
  // Uses the same partition shapes as Maelstrom, except that gossip workloads get no ring partition. In a ring all
  // nodes can still reach each other indirectly, so even gossip without retries would pass.
  const bool gossips = flags.workload == "broadcast" || flags.workload == "g-set";
  if (std::count(nemeses.begin(), nemeses.end(), "partition") > 0)
    run["partition"] = gossips ? "isolate-one,halves" : "isolate-one,halves,majorities-ring";
  run["nemesis-interval"] = as_milliseconds(std::min(2 * flags.nemesis_interval, flags.time_limit));
}

// Translates the flags of the workload. As in Maelstrom, flags that the workload does not use are ignored.
tl::expected<void, std::string> add_workload(const TestFlags& flags, int nodes, TypedFlags& run) {
  const auto model = strongest_model(flags.models);
  if (!model) return tl::unexpected(model.error());
  const auto clients = parse_concurrency(flags.concurrency, nodes);
  if (!clients) return tl::unexpected(clients.error());
  RunSettings typed;
  if (auto read = read_flags(flags.same, typed); !read) return read;

  const std::string& workload = run["workload"] = flags.workload;
  run["concurrency"] = std::to_string(*clients);
  run["request-timeout"] = "5s";
  if (workload == "echo") run["require-availability"] = "1";  // an unanswered echo counts as a failure
  if (workload == "broadcast") run["topology"] = flags.topology;
  if (workload == "lin-kv") {
    run["request-timeout"] = to_flag(std::clamp(10 * typed.programs.latency, Millis(1'000), Millis(60'000)));
    run["keys"] = std::to_string(std::max(1, *clients / (2 * nodes)));
  }
  if (workload.starts_with("txn-")) {
    run["model"] = *model;
    run["max-txn-length"] = std::to_string(flags.max_txn_length);
  }
  if (workload.starts_with("txn-") || workload == "kafka") {
    run["keys"] = std::to_string(flags.key_count.value_or(3));
    run["max-writes-per-key"] = std::to_string(flags.max_writes_per_key);
  }
  return {};
}

int test_command(const TestFlags& flags, SteadyClock::time_point began) {
  auto run = run_flags_of_test(flags);
  if (!run) return complain(kBadArguments, run.error());
  if (flags.seed) (*run)["seed"] = std::to_string(*flags.seed);
  return run_series(*run, flags.series, began);
}

void add_test_flags(CLI::App& app, TestFlags& f) {
  app.option_defaults()->multi_option_policy(CLI::MultiOptionPolicy::TakeLast);
  const auto add = [&app](const char* name, auto& into, const char* type, const char* help) {
    return app.add_option(name, into, help)->type_name(type);
  };
  add("--bin", f.bin, "FILE", "the node's program, or a command such as \"python3 node.py\"")->required();
  add("ARGUMENTS", f.arguments, "", "of that program; after -- if they begin with a dash")
      ->multi_option_policy(CLI::MultiOptionPolicy::TakeAll);
  add("-w,--workload", f.workload, "NAME", "see docs/maelstrom.md (default lin-kv)");
  add("--node-count", f.node_count, "COUNT", "so many nodes, called n0, n1, … (default: n1 to n5)")
      ->check(from_one_to(kMaxNodes));
  add("-n,--node,--nodes", f.nodes, "LIST", "the nodes by name")
      ->delimiter(',')
      ->allow_extra_args(false)
      ->multi_option_policy(CLI::MultiOptionPolicy::TakeAll);
  add("--concurrency", f.concurrency, "COUNT", "clients, or 2n: two for each node (default 1n)");
  add("--time-limit", f.time_limit, "SECONDS", "length of the test, without its start and end (default 60)")
      ->transform(as_seconds);
  add("--rate", f.rate, "RATE", "operations a second of all clients (default 5)");
  add_nemesis_flag(app, "partition, or others of harness list nemeses (default: none)", [&f](const std::string& list) {
    f.nemesis = list;
  })->type_name("LIST");
  add("--nemesis-interval", f.nemesis_interval, "SECONDS",
      "how long faults and the times between them last (default 10)")
      ->transform(as_seconds);
  add("--availability", f.availability, "SHARE", "least share of operations that must succeed: 0 to 1, or total");
  add("--consistency-models", f.models, "LIST",
      "transactions: how they must be isolated (default strict-serializable)");
  add("--key-count", f.key_count, "COUNT", "transactions and kafka: keys in use at a time (default 3)")
      ->check(from_one_to(kMaxKeys));
  add("--max-txn-length", f.max_txn_length, "COUNT", "transactions: steps of one, at most (default 4)")
      ->check(from_one_to(100));
  add("--max-writes-per-key", f.max_writes_per_key, "COUNT", "transactions and kafka: writes to a key (default 16)")
      ->check(from_one_to(1'000'000));
  add("--topology", f.topology, "SHAPE", "broadcast: grid, line, total, tree, tree2, tree3 or tree4 (default grid)");
  add("--test-count", f.series.count, "COUNT", "repeat the test, until one is not valid (default 1)")
      ->check(from_one_to(1'000'000));
  add("--seed", f.seed, "NUMBER", "of the first test; the next ones count up (default: drawn, and printed)");
  add_junit_flag(app, f.series.junit);
  // Accepts and ignores Jepsen's ssh flags, as Maelstrom does.
  for (const char* name : {"--username", "--password", "--ssh-private-key"}) app.add_option(name)->group("");
  for (const char* name : {"--no-ssh", "--strict-host-key-checking", "--leave-db-running", "--logging-json"})
    app.add_flag(name)->group("");
  add_run_flags(app, f.same, means_the_same);
}

}  // namespace

CLI::Validator from_one_to(int max) { return CLI::Range(1, max).description(""); }

std::string as_seconds(std::string text) {
  if (text.ends_with('s') && !text.ends_with("ms")) text.pop_back();
  if (const std::string why = CLI::Range(0.1, 86'400.0)(text); !why.empty()) throw CLI::ValidationError(why);
  return text;
}

tl::expected<TypedFlags, std::string> run_flags_of_test(const TestFlags& flags) {
  if (flags.rate == 0)
    return tl::unexpected(std::string("--rate 0 sends no operation, so that nothing could be judged"));
  const auto nodes = nodes_of(flags);
  if (!nodes) return tl::unexpected(nodes.error());
  std::error_code ignored;
  std::vector<std::string> command =
      std::filesystem::exists(flags.bin, ignored) ? std::vector{flags.bin} : words_of(flags.bin);
  command.insert(command.end(), flags.arguments.begin(), flags.arguments.end());
  TypedFlags run = flags.same;
  run.insert({{"target", "maelstrom"},
              {"as-maelstrom", ""},
              {"bin", command_of(command)},
              {"nodes", std::to_string(nodes->size())},
              {"first-node", nodes->front().substr(1)},
              {"time-limit", as_milliseconds(flags.time_limit)},
              {"rate", fmt::format("{}", flags.rate)},
              {"convergence-limit", "10s"},
              {"sim-latency", "100us-300us"}});
  if (!flags.availability.empty())
    run["require-availability"] = flags.availability == "total" ? "1" : flags.availability;
  add_nemesis(flags, nodes->size(), run);
  if (auto added = add_workload(flags, static_cast<int>(nodes->size()), run); !added)
    return tl::unexpected(added.error());
  return run;
}

CarryOut add_test(CLI::App& app, SteadyClock::time_point began) {
  auto flags = std::make_shared<TestFlags>();
  app.footer(kTestExamples);
  add_test_flags(app, *flags);
  return [flags, began] { return test_command(*flags, began); };
}

}  // namespace harness
