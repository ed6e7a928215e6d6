// harness test: Maelstrom's command line and defaults, translated into the flags of `harness run`.
#include "harness/cli/test.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <filesystem>

#include "harness/base/checks.h"
#include "harness/base/comma_list.h"
#include "harness/base/duration.h"
#include "harness/base/printable.h"
#include "harness/base/shell.h"
#include "harness/cli/command.h"
#include "harness/cli/flags.h"
#include "harness/cli/series.h"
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
    --runs 20
      Simulate twenty tests on virtual time; each can be repeated exactly.

results.json has the equivalent harness run command, which has more options.
docs/guides/maelstrom.md lists the differences from Maelstrom.
)";

// --bin and its arguments, as one command.
std::string command_of_node(const std::string& bin, const std::vector<std::string>& arguments) {
  std::error_code ignored;
  std::vector<std::string> command = std::filesystem::exists(bin, ignored) ? std::vector{bin} : words_of(bin);
  command.insert(command.end(), arguments.begin(), arguments.end());
  return command_of(command);
}

// Replaces the names of the nodes by their number and the number of the first. A count stands for n0, n1, …
Checked count_nodes(TypedFlags& run) {
  run["first-node"] = "0";
  if (is_node_count(run["nodes"])) return {};
  const std::vector<std::string> names = comma_list(run["nodes"]);
  for (const int first : {0, 1}) {
    if (names != node_names(static_cast<int>(names.size()), first)) continue;
    run["first-node"] = std::to_string(first);
    run["nodes"] = std::to_string(names.size());
    return {};
  }
  return std::unexpected(
      fmt::format("--nodes {}: give a count, or the names n0,n1,… or n1,n2,… in that order", run["nodes"]));
}

// Translates Maelstrom's nemesis flags. --nemesis-interval is doubled, because a fault lasts for the whole interval in
// Maelstrom, but only for half of it in `harness run`.
void add_nemesis(const RunSettings& given, TestAsRun& test) {
  TypedFlags& run = test.flags;
  std::vector<std::string> nemeses = comma_list(take_flag(run, "nemesis").value_or(""));
  if (given.nodes == 1 && std::erase(nemeses, "partition") > 0) test.ignored["nemesis"] = kNoPartitionOfOne;
  run.erase("nemesis-interval");
  if (nemeses.empty()) return;
  run["nemesis"] = fmt::format("{}", fmt::join(nemeses, ","));
  // Uses the same partition shapes as Maelstrom, except that gossip workloads get no ring partition. In a ring all
  // nodes can still reach each other indirectly, so even gossip without retries would pass.
  const workloads::WorkloadInfo* workload = workloads::find_workload(given.workload);
  const bool gossips = workload != nullptr && workload->gossips;
  if (std::ranges::count(nemeses, "partition") > 0)
    run["partition"] = gossips ? "isolate-one,halves" : "isolate-one,halves,majorities-ring";
  run["nemesis-interval"] = to_flag(std::min(2 * given.nemesis_interval, given.time_limit));
}

// Translates the flags of the workload. As in Maelstrom, flags that the workload does not use are ignored.
void add_workload(const RunSettings& given, const TypedFlags& typed, TestAsRun& test) {
  TypedFlags& run = test.flags;
  const DataType data = data_of(given);
  const bool has_keys = is_transactional(data) || usage_of(data).has_logs;
  const std::pair<const char*, bool> uses[] = {{"topology", given.workload == "broadcast"},
                                               {"model", is_transactional(data)},
                                               {"max-txn-length", is_transactional(data)},
                                               {"keys", has_keys},
                                               {"max-writes-per-key", has_keys}};
  for (const auto& [flag, is_used] : uses) {
    if (is_used) continue;
    run.erase(flag);
    if (typed.contains(flag))
      test.ignored[flag] = fmt::format("--{} has no effect on the workload {}", flag, defused(given.workload));
  }
  run["request-timeout"] = "5s";
  if (given.workload == "echo") run.emplace("require-availability", "1");  // an unanswered echo counts as a failure
  if (given.workload == "lin-kv") {
    run["request-timeout"] = to_flag(std::clamp(10 * given.programs.latency, Millis(1'000), Millis(60'000)));
    run["keys"] = std::to_string(std::max(1, given.concurrency / (2 * given.nodes)));
  }
}

// The command as it was typed, without the flags that concern a series of tests or their output.
std::string typed_command_of(TypedFlags typed) {
  for (const char* flag : {"seed", "runs", "fail-fast", "junit", "json", "store"}) typed.erase(flag);
  return fmt::format("{} test {}", program_name(), command_of(arguments_of(kOfTest, typed)));
}

int test_command(const TypedFlags& typed, SteadyClock::time_point began) {
  auto test = test_as_run(typed);
  if (!test) return complain(kBadArguments, test.error());
  for (const auto& [flag, why] : test->ignored) complain(0, why);
  Series series = take_series(test->flags);
  series.stop_at_failure = true;
  series.typed_command = typed_command_of(typed);
  return run_series(test->flags, series, began);
}

}  // namespace

std::expected<TestAsRun, std::string> test_as_run(const TypedFlags& typed) {
  TestAsRun test{with_defaults(kOfTest, typed), {}};
  TypedFlags& run = test.flags;
  RunSettings given;
  const auto model = strongest_model(run["model"]);
  if (!model) return std::unexpected(model.error());
  const auto storage = take_flag(run, "storage");  // only the store knows its values
  if (auto read = first_error({count_nodes(run), read_flags(run, given)}); !read) return std::unexpected(read.error());
  if (storage) run["storage"] = *storage;
  run.insert({{"target", "maelstrom"}, {"as-maelstrom", ""}, {"sim-latency", "100us-300us"}});
  run.erase("fail-fast");
  if (given.rate == 0) {  // for `harness run`, that would mean no limit
    run.erase("rate");
    run["no-load"] = "";
  }
  add_nemesis(given, test);
  add_workload(given, typed, test);
  return test;
}

CarryOut add_test(CLI::App& app, SteadyClock::time_point began) {
  auto typed = std::make_shared<TypedFlags>();
  auto arguments = std::make_shared<std::vector<std::string>>();
  app.footer(kTestExamples);
  app.add_option("ARGUMENTS", *arguments,
                 "arguments for the program of --bin; put them after -- if they begin with a dash")
      ->type_name("");
  add_flags(app, kOfTest, *typed);
  app.get_option("--bin")->required();
  // Accepts and ignores Jepsen's ssh flags, as Maelstrom does.
  for (const char* name : {"--username", "--password", "--ssh-private-key"}) app.add_option(name)->group("");
  for (const char* name : {"--no-ssh", "--strict-host-key-checking", "--leave-db-running", "--logging-json"})
    app.add_flag(name)->group("");
  return [typed, arguments, began] {
    (*typed)["bin"] = command_of_node(typed->at("bin"), *arguments);
    return test_command(*typed, began);
  };
}

}  // namespace harness
