// Compares the speed of the simulator in two versions of the harness: `harness bench sim --beside PROGRAM`.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>

#include "harness/base/command.h"
#include "harness/base/scratch.h"
#include "harness/base/signals.h"
#include "harness/report/terminal.h"
#include "harness/session/run_error.h"
#include "tests/bench/bench.h"
#include "tests/bench/cluster.h"

namespace harness {

namespace {

using SimSpeed = std::expected<double, std::string>;  // virtual time over real time

std::expected<Finished, std::string> run_to_success(const std::vector<std::string>& argv, const Scratch& scratch) {
  auto finished = run_program(argv, scratch.path() / "errors");
  if (!finished || finished->exit_code == 0) return finished;
  return std::unexpected(fmt::format("{} ended with exit code {}", fmt::join(argv, " "), finished->exit_code));
}

SimSpeed speed_in_memory(const std::string& program, int /*seed*/) {
  const auto finished = run_to_success({program, "bench", "sim", "--speed", "--rounds", "3"}, Scratch());
  if (!finished) return std::unexpected(finished.error());
  constexpr std::string_view kRow = "virtual time over real time";
  std::string text = finished->output;
  std::erase(text, ',');
  const size_t row = text.find(kRow);
  const double speed = row == std::string::npos ? 0 : std::strtod(text.c_str() + row + kRow.size(), nullptr);
  if (speed > 0) return speed;
  return std::unexpected(fmt::format("{} is no harness: its `bench sim --speed` prints no speed", program));
}

SimSpeed speed_of_a_whole_run(const std::string& program, int seed) {
  constexpr std::chrono::duration<double> kLength{300};
  constexpr const char* kNemeses =
      "partition,kill,pause,lose-disk,drop-acks,kill-ackers,membership,bad-network,slow-links,clock,disk";
  const Scratch scratch;
  const auto finished = run_to_success(
      {program, "run", "--sim", "--workload", "cart", "--nemesis", kNemeses, "--time-limit",
       fmt::format("{:.0f}s", kLength.count()), "--seed", std::to_string(seed), "--store", scratch.path() / "store"},
      scratch);
  if (!finished) return std::unexpected(finished.error());
  return kLength / (std::chrono::steady_clock::now() - finished->began);
}

std::string row_of_pairs(std::string_view what, const std::array<std::vector<double>, 2>& speeds) {
  std::vector<double> ratios;
  for (size_t i = 0; i < speeds[0].size(); ++i) ratios.push_back(speeds[0][i] / speeds[1][i]);
  const auto [least, most] = std::minmax_element(ratios.begin(), ratios.end());
  return fmt::format("  {:<28}{:>6.0f} ×{:>6.0f} ×{:>8.2f}  {:.2f} to {:.2f}", what, bench::median(speeds[0]),
                     bench::median(speeds[1]), bench::median(ratios), *least, *most);
}

}  // namespace

int bench_sim_beside(const BenchFlags& flags) {
  const Signals signals;
  const int rounds = flags.rounds.value_or(9);
  const std::array<std::string, 2> programs = {this_program(), std::filesystem::absolute(flags.program)};
  Terminal terminal(stdout);
  terminal.print_line(fmt::format("  Virtual time over real time; medians of {} pairs, which take turns", rounds));
  terminal.print_line(fmt::format("  {:<28}{:>8}{:>8}{:>8}  of all pairs", "", "this", "other", "ratio"));
  for (const auto& [what, measure] : {std::pair{"in memory, processor time", &speed_in_memory},
                                      std::pair{"run --sim, wall time", &speed_of_a_whole_run}}) {
    std::array<std::vector<double>, 2> speeds;
    for (int round = 1; round <= rounds; ++round) {
      for (const int turn : {round, round + 1}) {
        const auto which = static_cast<size_t>(turn % 2);
        const SimSpeed speed = measure(programs[which], round);
        if (!speed)
          return complain(which == 1 && !Signals::interrupted() ? kBadArguments : kHarnessFailed, speed.error());
        speeds[which].push_back(*speed);
      }
    }
    terminal.print_line(row_of_pairs(what, speeds));
  }
  return 0;
}

}  // namespace harness
