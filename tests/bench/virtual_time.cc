// `harness bench virtual-time`: measures how fast external programs run when their own timers are driven by a simulated
// clock.
#include <fmt/format.h>

#include "harness/base/duration.h"
#include "harness/base/shell.h"
#include "harness/search/fuzz/play.h"
#include "harness/session/run_error.h"
#include "harness/settings/run_flags.h"
#include "harness/systems/program/maelstrom.h"
#include "harness/virtual_time/supervisor.h"
#include "tests/bench/bench.h"
#include "tests/bench/cluster.h"
#include "tests/bench/spent.h"

namespace harness {
namespace {

struct Gossiper {
  std::string language;
  std::string tool;
  std::vector<std::string> build;
  std::string program;
  double goal = 0;  // the speed to reach, in virtual seconds per second of processor time
};

struct PlayCost {
  double virtual_seconds = 0;
  double processor_seconds = 0;  // used by the harness and the nodes together
};

std::expected<PlayCost, std::string> cost_of_play(const std::string& program, const std::string& time_limit) {
  const auto system = make_maelstrom();
  const auto settings = settings_of({{"target", "maelstrom"},
                                     {"bin", shell_quoted(program)},
                                     {"workload", "broadcast"},
                                     {"nemesis", "none"},
                                     {"rate", "5"},
                                     {"time-limit", time_limit},
                                     {"seed", "1"},
                                     {"sim", ""}},
                                    *system);
  if (!settings) return std::unexpected(settings.error());
  const double before = processor_seconds_of_children();
  std::expected<Played, RunError> played;
  const Spent own = spent_on([&] { played = play(*settings, *system); });
  if (!played) return std::unexpected(played.error().message);
  if (played->judgement.verdict != checkers::Verdict::kValid) return std::unexpected(program + " is not valid");
  return PlayCost{std::chrono::duration<double>(played->virtual_time).count(),
                  own.cpu_seconds + processor_seconds_of_children() - before};
}

// Measures the speed of one gossiping program. To exclude its start-up, the figures of a short run are subtracted from
// those of a long run.
std::expected<bool, std::string> measure_gossiper(const Gossiper& gossiper, int rounds, bench::Table& table) {
  std::vector<double> speeds, starts;
  for (int round = 0; round < rounds; ++round) {
    const auto brief = cost_of_play(gossiper.program, "2s");
    const auto whole = brief ? cost_of_play(gossiper.program, "62s") : brief;
    if (!whole) return std::unexpected(whole.error());
    speeds.push_back((whole->virtual_seconds - brief->virtual_seconds) /
                     (whole->processor_seconds - brief->processor_seconds));
    starts.push_back(brief->processor_seconds);
  }
  const bool reached = bench::median(speeds) >= gossiper.goal;
  table.line(gossiper.language, rounded_with_commas(bench::median(speeds)),
             fmt::format("goal ≥ {}  {}; a run of 2 s takes {:.2f} s", gossiper.goal, reached ? "reached" : "missed",
                         bench::median(starts)));
  return reached;
}

std::expected<bool, std::string> measure_search(const std::string& program, const Scratch& scratch,
                                                bench::Table& table) {
  constexpr double kGoalSeconds = 60;
  const double before = processor_seconds_of_children();
  const auto finished = run_program(
      {this_program(), "fuzz", "--target", "maelstrom", "--bin", shell_quoted(program), "--workload", "broadcast",
       "--nemesis", "partition", "--seed", "1", "--runs", "100", "--shrink-time", "0s", "--store", scratch.path()},
      scratch.path() / "log");
  if (!finished || finished->exit_code != 0) return std::unexpected(std::string("the search of the node in Go failed"));
  const double seconds = processor_seconds_of_children() - before;
  table.line("processor time of a search of 100 seeds, in Go", fmt::format("{:.0f} s", seconds),
             fmt::format("goal ≤ {} s  {}", kGoalSeconds, seconds <= kGoalSeconds ? "reached" : "missed"));
  return seconds <= kGoalSeconds;
}

// Simulated and real runs take turns.
std::expected<bool, std::string> measure_busy_node(const std::string& source, int rounds, const Scratch& scratch,
                                                   bench::Table& table) {
  const std::string program = scratch.path() / "echo";
  const auto built = run_program({"go", "build", "-o", program, source}, scratch.path() / "log");
  if (!built || built->exit_code != 0) return std::unexpected("cannot build " + source);
  std::vector<double> simulated, real;
  for (int turn = 0; turn < 2 * rounds; ++turn) {
    std::vector<std::string> command =
        words_of("run --target maelstrom --workload echo --nodes 3 --rate 1000 --time-limit 10s");
    command.insert(command.begin(), this_program());
    command.insert(command.end(), {"--bin", shell_quoted(program), "--store", scratch.path()});
    if (turn % 2 == 0) command.emplace_back("--sim");
    const double before = processor_seconds_of_children();
    const auto finished = run_program(command, scratch.path() / "log");
    if (!finished || finished->exit_code != 0) return std::unexpected(command_of(command) + " failed");
    (turn % 2 == 0 ? simulated : real).push_back(processor_seconds_of_children() - before);
  }
  const double ratio = bench::median(simulated) / bench::median(real);
  table.line("a busy node in Go, simulated relative to real", fmt::format("{:.2f}", ratio),
             fmt::format("goal ≤ 1  {}; {:.1f} and {:.1f} processor seconds", ratio <= 1 ? "reached" : "missed",
                         bench::median(simulated), bench::median(real)));
  return ratio <= 1;
}

}  // namespace

int bench_virtual_time(const BenchFlags& flags) {
  if (!vtime::why_unavailable().empty()) return complain(kBadArguments, vtime::why_unavailable());
  const std::filesystem::path examples = this_program().parent_path() / "../../../docs/examples/maelstrom";
  if (!std::filesystem::exists(examples)) {
    return complain(kBadArguments, "this benchmark needs the sources: use bin/bench");
  }
  const Scratch scratch("bench-virtual-time");
  const std::string in_go = scratch.path() / "go", in_cpp = scratch.path() / "cpp";
  const std::vector<Gossiper> gossipers = {
      {"Python", "python3", {}, examples / "gossip.py", 25},
      {"JavaScript", "node", {}, examples / "gossip.js", 25},
      {"Go", "go", {"go", "build", "-o", in_go, examples / "gossip.go"}, in_go, 25},
      {"C++", "g++", {"g++", "-std=c++20", "-O2", "-o", in_cpp, examples / "gossip.cc"}, in_cpp, 150}};

  Terminal terminal(stdout);
  const int rounds = flags.rounds.value_or(3);
  terminal.print_line(fmt::format(
      "  Virtual seconds per processor second: five nodes that gossip every 100 ms; medians of {}", rounds));
  bench::Table table(terminal);
  bool reached = true;
  for (const Gossiper& gossiper : gossipers) {
    if (find_program(gossiper.tool).empty()) {
      table.line(gossiper.language, "-", gossiper.tool + " is not installed");
      continue;
    }
    if (!gossiper.build.empty()) {
      const auto built = run_program(gossiper.build, scratch.path() / "log");
      if (!built || built->exit_code != 0) return complain(kHarnessFailed, command_of(gossiper.build) + " failed");
    }
    const auto fast = measure_gossiper(gossiper, rounds, table);
    if (!fast) return complain(kHarnessFailed, fast.error());
    reached = reached && *fast;
  }
  if (!std::filesystem::exists(in_go)) return reached ? 0 : 1;
  for (const auto& fast :
       {measure_search(in_go, scratch, table),
        measure_busy_node(examples / "../../../tests/bench/nodes/echo.go", rounds, scratch, table)}) {
    if (!fast) return complain(kHarnessFailed, fast.error());
    reached = reached && *fast;
  }
  return reached ? 0 : 1;
}

}  // namespace harness
