// `harness bench fuzz`: measures how many seeds per second the fuzzer runs, with one worker process and with two.
#include <fmt/format.h>

#include "checkers/verdict.h"
#include "harness/report/terminal.h"
#include "harness/search/fuzz/campaign.h"
#include "harness/session/run_error.h"
#include "harness/systems/all.h"
#include "tests/bench/bench.h"
#include "tests/bench/spent.h"

namespace harness {

int bench_fuzz(const BenchFlags& flags) {
  constexpr int kDefaultSeeds = 300;
  auto system = make_system("dynamo", node_program());
  if (!system) return complain(kBadArguments, system.error());
  CampaignSettings settings;
  settings.runs = flags.seeds.value_or(kDefaultSeeds);
  settings.shrink_time = {};

  Terminal terminal(stdout);
  terminal.print_line(fmt::format("  Seeds 1 to {} of harness fuzz: all workloads, all faults", settings.runs));
  terminal.print_line(terminal.paint(Colour::kDim, "  workers  seeds a second  speed-up  seeds a processor second"));
  double rate_of_one = 0;
  for (const int workers : {1, 2}) {
    settings.jobs = workers;
    const double cpu_before = processor_seconds_of_children();
    const CampaignState state = run_campaign(settings, *search_strategy(**system), nullptr);
    if (state.interrupted) return checkers::exit_code(checkers::Verdict::kUnknown);
    if (!state.error.empty()) return complain(kHarnessFailed, state.error);
    const auto seeds = static_cast<double>(state.seeds);
    const double rate = seeds / std::chrono::duration<double>(state.search_time).count();
    if (workers == 1) rate_of_one = rate;
    terminal.print_line(fmt::format("  {:>7}  {:>14.1f}  {:>6.2f} ×  {:>24.1f}", workers, rate, rate / rate_of_one,
                                    seeds / (processor_seconds_of_children() - cpu_before)));
  }
  return 0;
}

}  // namespace harness
