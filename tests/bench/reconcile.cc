// `harness bench reconcile`: measures how many histories per second the example reconcilers of docs/guides/reconcile.md
// handle, and how many the library does.
#include <fmt/format.h>

#include "docs/examples/reconcile/set.h"
#include "harness/base/duration.h"
#include "harness/base/shell.h"
#include "harness/reconcile/check.h"
#include "harness/session/run.h"
#include "tests/bench/bench.h"
#include "tests/bench/cluster.h"

namespace harness {

namespace {

// Prints the rows for a set in this process. Returns whether the goal was reached.
bool bench_reconcile_library(bench::Table& table, int rounds) {
  using reconcile::Json;
  constexpr int kHistories = 5000;
  constexpr double kGoal = 5000;  // short histories a second
  const reconcile::Adapter<Set> adapter{.kind = "add-wins-set",
                                        .update =
                                            [](Set& set, const Json& update) {
                                              update["op"] == "add" ? set.add(update["item"], update["tag"])
                                                                    : set.remove(update["item"]);
                                            },
                                        .merge = [](Set& set, const Set& other) { set.merge(other); },
                                        .read = [](const Set& set) -> Json { return set.items(); }};
  bool reached = true;
  for (const bool large : {false, true}) {
    std::vector<double> rates;
    for (int round = 0; round < rounds; ++round) {
      const auto began = bench::Clock::now();
      reached &= static_cast<bool>(check(adapter, {.seed = 1, .histories = kHistories, .large_histories = large}));
      rates.push_back(kHistories / std::chrono::duration<double>(bench::Clock::now() - began).count());
    }
    const double rate = bench::median(rates);
    reached &= large || rate >= kGoal;
    table.line(large ? "library, all" : "library, short", rounded_with_commas(rate),
               large ? "a set"
                     : fmt::format("a set, goal ≥ {}  {}", rounded_with_commas(kGoal), reached ? "reached" : "missed"));
  }
  return reached;
}

}  // namespace

int bench_reconcile(const BenchFlags& flags) {
  constexpr int kHistories = 1000;
  constexpr double kGoalSeconds = 5;  // the time in which the Python example reconciler should finish
  struct Starter {
    std::string language;
    std::vector<std::string> build;
    std::vector<std::string> command;
  };
  const std::filesystem::path examples = this_program().parent_path() / "../../../docs/examples/reconcile";
  if (!std::filesystem::exists(examples))
    return complain(kBadArguments, "this benchmark needs the sources: use bin/bench");
  const Scratch scratch("bench-reconcile");
  const std::string built = scratch.path() / "counter";
  const std::vector<Starter> starters = {
      {"Python", {}, {"python3", examples / "counter.py"}},
      {"JavaScript", {}, {"node", examples / "counter.js"}},
      {"Go", {"go", "build", "-o", built, examples / "counter.go"}, {built}},
      {"C++", {"g++", "-std=c++17", "-O2", "-o", built, examples / "counter.cc"}, {built}},
      {"the node", {}, {}}};

  Terminal terminal(stdout);
  const int rounds = flags.rounds.value_or(3);
  terminal.print_line(
      fmt::format("  Histories a second: {} of a counter, start included; medians of {}", kHistories, rounds));
  bench::Table table(terminal);
  const auto succeeds = [&scratch](const std::vector<std::string>& argv) {
    const auto finished = run_program(argv, scratch.path() / "log");
    return finished && finished->exit_code == 0;
  };
  bool reached = true;
  for (const Starter& starter : starters) {
    const std::string tool =
        starter.command.empty() ? "" : (starter.build.empty() ? starter.command : starter.build)[0];
    if (!tool.empty() && find_program(tool).empty()) {
      table.line(starter.language, "-", tool + " is not installed");
      continue;
    }
    if (!starter.build.empty() && !succeeds(starter.build))
      return complain(kHarnessFailed, command_of(starter.build) + " failed");
    std::vector<std::string> search{
        this_program(), "fuzz",         "reconcile", "--histories", std::to_string(kHistories),
        "--store",      scratch.path(), "--kind",    "counter"};
    if (!starter.command.empty()) search.insert(search.end(), {"--reconciler", command_of(starter.command)});
    std::vector<double> seconds;
    for (int round = 0; round < rounds; ++round) {
      const auto began = bench::Clock::now();
      if (!succeeds(search)) return complain(kHarnessFailed, command_of(search) + " failed");
      seconds.push_back(std::chrono::duration<double>(bench::Clock::now() - began).count());
    }
    const double median = bench::median(seconds);
    std::string remark = fmt::format("{:.1f} s", median);
    if (starter.language == "Python") {
      reached = median <= kGoalSeconds;
      remark += fmt::format(", goal ≤ {} s  {}", kGoalSeconds, reached ? "reached" : "missed");
    }
    table.line(starter.language, rounded_with_commas(kHistories / median), remark);
  }
  return bench_reconcile_library(table, rounds) && reached ? 0 : 1;
}

}  // namespace harness
