// `harness bench maelstrom`: measures the messages per second of nodes that speak Maelstrom's protocol, in real time.
// As in Maelstrom, each message counts once, when a client, a service or a node sends it.
#include <fmt/format.h>

#include "harness/base/duration.h"
#include "harness/base/shell.h"
#include "harness/report/terminal.h"
#include "harness/session/run.h"
#include "tests/bench/bench.h"
#include "tests/bench/cluster.h"
#include "tests/bench/own_run.h"
#include "tests/bench/spent.h"

namespace harness {

int bench_maelstrom(const BenchFlags& flags) {
  using bench::median;
  constexpr int kRounds = 3;
  constexpr double kGoal = 60'000;
  const std::string program =
      flags.program.empty() ? shell_quoted(this_program().parent_path() / "lin_kv") : flags.program;
  const std::string time_limit = flags.time_limit.empty() ? "5s" : flags.time_limit;
  const Scratch scratch("bench-maelstrom");
  std::vector<double> messages, operations, costs;
  for (int round = 1; round <= flags.rounds.value_or(kRounds); ++round) {
    const double before = processor_seconds_of_children();
    const auto run =
        own_run(scratch, {"--target", "maelstrom", "--bin", program, "--workload", "lin-kv", "--rate", "0",
                          "--concurrency", "50", "--time-limit", time_limit, "--seed", std::to_string(round)});
    if (!run) return complain(kHarnessFailed, run.error());
    if (run->exit_code != 0) return complain(kHarnessFailed, fmt::format("round {} is not valid", round));
    const nlohmann::json& facts = run->results["run"];
    const double carried = facts.value("messages", 0.0);
    operations.push_back(facts.value("operations_per_second", 0.0));
    // Compute messages/s as operations/s × messages/operation. (An operation is two events of the history.) Dividing
    // all messages by the measured time would be wrong: that time leaves out the reads at the end of the run, but the
    // message count includes them.
    messages.push_back(operations.back() * carried / (facts.value("events", 0.0) / 2));
    costs.push_back((processor_seconds_of_children() - before) / carried);
  }
  Terminal terminal(stdout);
  terminal.print_line(fmt::format("  Five nodes, {}, 50 clients as fast as they are answered; medians of {}", program,
                                  messages.size()));
  const bool reached = median(messages) >= kGoal;
  bench::Table table(terminal);
  table.line("messages a second", rounded_with_commas(median(messages)),
             fmt::format("goal ≥ {}  {}", rounded_with_commas(kGoal), reached ? "reached" : "missed"));
  table.line("operations a second", rounded_with_commas(median(operations)));
  table.line("processor time a message, start and checks included", fmt::format("{:.1f} µs", median(costs) * 1e6));
  return reached ? 0 : 1;
}

}  // namespace harness
