// harness test: Maelstrom's command line and defaults, translated into the flags of `harness run`.
#include "harness/cli/test.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <cmath>
#include <filesystem>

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
      A Maelstrom command line works as it is.
  harness test -w broadcast --bin ./node --node-count 25 --time-limit 20 \
    --rate 100 --latency 100
  harness test -w kafka --bin ./node --node-count 2 --concurrency 2n
  harness test -w g-set --bin ./node --nemesis partition --sim --seed 7 \
    --test-count 20
      Simulate twenty tests on virtual time; each can be repeated exactly.

results.json has the equivalent harness run command, which has more options.
docs/guides/maelstrom.md lists the differences from Maelstrom.
)";

bool means_the_same(const RunFlag& flag) {
  constexpr std::string_view kOthers[] = {"sim", "store", "json", "verbose"};
  if (flag.group == kProgramFlags)
    return flag.name != "as-maelstrom" && flag.name != "first-node" && flag.name != "topology" &&
           flag.name != "scenario";
  return std::find(std::begin(kOthers), std::end(kOthers), flag.name) != std::end(kOthers);
}

std::string as_milliseconds(double seconds) { return fmt::format("{}ms", std::llround(seconds * 1000)); }

// --bin and its arguments, as one command.
std::string command_of_node(const TestFlags& flags) {
  std::error_code ignored;
  std::vector<std::string> command =
      std::filesystem::exists(flags.bin, ignored) ? std::vector{flags.bin} : words_of(flags.bin);
  command.insert(command.end(), flags.arguments.begin(), flags.arguments.end());
  return command_of(command);
}

// Returns the names of the nodes: n0, n1, … for a count, otherwise those of --nodes, and by default n1 to n5.
tl::expected<std::vector<std::string>, std::string> nodes_of(const TestFlags& flags) {
  if (flags.node_count) return node_names(*flags.node_count, 0);
  if (flags.nodes.empty()) return node_names(5);
  if (flags.nodes.size() == 1 && flags.nodes.front().find_first_not_of("0123456789") == std::string::npos) {
    RunSettings counted;
    return read_flags({{"nodes", flags.nodes.front()}}, counted).map([&counted] {
      return node_names(counted.nodes, 0);
    });
  }
  for (const int first : {0, 1}) {
    if (flags.nodes == node_names(static_cast<int>(flags.nodes.size()), first)) return flags.nodes;
  }
  return tl::unexpected(fmt::format("--nodes {}: give a count, or the names n0,n1,… or n1,n2,… in that order",
                                    fmt::join(flags.nodes, ",")));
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
  const workloads::WorkloadInfo* workload = workloads::find_workload(flags.workload);
  const bool gossips = workload != nullptr && workload->gossips;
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
  const DataType data = workloads::data_of(workload);
  if (is_transactional(data)) {
    run["model"] = *model;
    run["max-txn-length"] = std::to_string(flags.max_txn_length);
  }
  if (is_transactional(data) || usage_of(data).has_logs) {
    run["keys"] = std::to_string(flags.key_count.value_or(3));
    run["max-writes-per-key"] = std::to_string(flags.max_writes_per_key);
  }
  return {};
}

// The command as it was typed, without the flags that concern a series of tests or their output.
std::string typed_command_of(const CLI::App& app, const TestFlags& flags) {
  constexpr std::string_view kLeftOut[] = {"--bin",   "--seed", "--test-count", "--fail-fast",
                                           "--junit", "--json", "--store"};
  std::string line = fmt::format("{} test --bin {}", program_name(), shell_quoted(command_of_node(flags)));
  for (const CLI::Option* option : app.get_options()) {
    const std::string name = option->get_name();
    if (option->empty() || option->get_positional() || option->get_group().empty() ||
        std::ranges::count(kLeftOut, name) > 0)
      continue;
    line += " " + name;
    if (option->get_expected_min() == 0) continue;
    const std::string value = name == "--nemesis"               ? flags.nemesis
                              : option->get_delimiter() != '\0' ? fmt::format("{}", fmt::join(option->results(), ","))
                                                                : option->results().back();
    line += " " + shell_quoted(value);
  }
  return line;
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
  add("--bin", f.bin, "FILE", "the node's executable, or a command such as \"python3 node.py\"")->required();
  add("ARGUMENTS", f.arguments, "", "arguments for the program of --bin; put them after -- if they begin with a dash")
      ->multi_option_policy(CLI::MultiOptionPolicy::TakeAll);
  add("-w,--workload", f.workload, "NAME", "the workload; see docs/guides/maelstrom.md (default lin-kv)");
  add("--node-count", f.node_count, "COUNT", "number of nodes (default 5)")->check(from_one_to(kMaxNodes));
  add("-n,--node,--nodes", f.nodes, "LIST", "the names of the nodes, or their number")
      ->delimiter(',')
      ->allow_extra_args(false)
      ->multi_option_policy(CLI::MultiOptionPolicy::TakeAll);
  add("--concurrency", f.concurrency, "COUNT", "number of clients; 2n means two per node (default 1n)");
  add("--time-limit", f.time_limit, "TIME", "how long the workload runs (default 60s)")->transform(as_seconds);
  add("--rate", f.rate, "RATE", "total operations per second; 0 sends none (default 5)");
  add_nemesis_flag(app, "faults to inject, such as partition; see harness list nemeses (default: none)",
                   [&f](const std::string& list) { f.nemesis = list; })
      ->type_name("LIST");
  add("--nemesis-interval", f.nemesis_interval, "TIME",
      "duration of each fault, and of the pause after it (default 10s)")
      ->transform(as_seconds);
  add("--availability", f.availability, "SHARE", "fraction of operations that must succeed: 0 to 1, or total");
  add("--consistency-models", f.models, "LIST",
      "transactions: the isolation levels to check (default strict-serializable)");
  add("--key-count", f.key_count, "COUNT", "transactions and kafka: number of keys in use at a time (default 3)")
      ->check(from_one_to(kMaxKeys));
  add("--max-txn-length", f.max_txn_length, "COUNT", "maximum operations per transaction (default 4)")
      ->check(from_one_to(100));
  add("--max-writes-per-key", f.max_writes_per_key, "COUNT",
      "transactions and kafka: maximum writes per key (default 16)")
      ->check(from_one_to(1'000'000));
  add("--topology", f.topology, "SHAPE",
      "for the broadcast workload, which nodes are neighbours: grid, line, total, tree, tree2, tree3 or tree4 (default "
      "grid)");
  add("--test-count", f.series.count, "COUNT", "number of tests; stops at the first that is not valid (default 1)")
      ->check(from_one_to(1'000'000));
  add("--seed", f.seed, "NUMBER", "seed of the first test; later tests count up from it (default: random)");
  app.add_flag("--fail-fast")->description("has no effect: the tests always stop at the first that is not valid");
  add_junit_flag(app, f.series.junit);
  // Accepts and ignores Jepsen's ssh flags, as Maelstrom does.
  for (const char* name : {"--username", "--password", "--ssh-private-key"}) app.add_option(name)->group("");
  for (const char* name : {"--no-ssh", "--strict-host-key-checking", "--leave-db-running", "--logging-json"})
    app.add_flag(name)->group("");
  add_run_flags(app, f.same, means_the_same);
}

}  // namespace

CLI::Validator from_one_to(int max) { return CLI::Range(1, max).description(""); }

std::string as_seconds(const std::string& text) {
  const auto time = parse_duration(text);
  if (!time) throw CLI::ValidationError(time.error());
  if (*time < Millis(100) || *time > std::chrono::hours(24))
    throw CLI::ValidationError(text + " is not between 100ms and 24h");
  return fmt::format("{}", std::chrono::duration<double>(*time).count());
}

tl::expected<TypedFlags, std::string> run_flags_of_test(const TestFlags& flags) {
  const auto nodes = nodes_of(flags);
  if (!nodes) return tl::unexpected(nodes.error());
  TypedFlags run = flags.same;
  run.insert({{"target", "maelstrom"},
              {"as-maelstrom", ""},
              {"bin", command_of_node(flags)},
              {"nodes", std::to_string(nodes->size())},
              {"first-node", nodes->front().substr(1)},
              {"time-limit", as_milliseconds(flags.time_limit)},
              {"convergence-limit", "10s"},
              {"sim-latency", "100us-300us"}});
  // For Maelstrom a rate of 0 means no operations, and for `harness run` it means no limit.
  run.insert(flags.rate == 0 ? std::pair("no-load", std::string()) : std::pair("rate", fmt::format("{}", flags.rate)));
  if (!flags.availability.empty()) run["require-availability"] = flags.availability;
  add_nemesis(flags, nodes->size(), run);
  if (auto added = add_workload(flags, static_cast<int>(nodes->size()), run); !added)
    return tl::unexpected(added.error());
  return run;
}

CarryOut add_test(CLI::App& app, SteadyClock::time_point began) {
  auto flags = std::make_shared<TestFlags>();
  app.footer(kTestExamples);
  add_test_flags(app, *flags);
  return [&app, flags, began] {
    flags->series.typed_command = typed_command_of(app, *flags);
    return test_command(*flags, began);
  };
}

}  // namespace harness
