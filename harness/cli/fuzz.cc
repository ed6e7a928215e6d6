// The command `harness fuzz`.
#include "harness/cli/fuzz.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <filesystem>
#include <utility>

#include "checkers/verdict.h"
#include "harness/base/duration.h"
#include "harness/base/shell.h"
#include "harness/base/signals.h"
#include "harness/cli/command.h"
#include "harness/cli/flags.h"
#include "harness/cli/fuzz_plan.h"
#include "harness/cli/fuzz_report.h"
#include "harness/cli/own_run.h"
#include "harness/cli/results.h"
#include "harness/cli/series.h"
#include "harness/report/advice.h"
#include "harness/report/terminal.h"
#include "harness/report/text.h"
#include "harness/search/fuzz/ageing.h"
#include "harness/search/fuzz/campaign.h"
#include "harness/search/fuzz/search_file.h"
#include "harness/search/fuzz/strategy.h"
#include "harness/session/protection.h"
#include "harness/session/results/artifacts.h"
#include "harness/session/results/store.h"
#include "harness/session/results/stored_run.h"
#include "harness/session/run.h"
#include "harness/settings/run_flags.h"

namespace harness {

namespace {

void print_processor_times(Terminal& terminal, const CampaignState& state) {
  std::vector<std::pair<std::string, ProcessorTime>> times(state.processor_times.begin(), state.processor_times.end());
  std::ranges::stable_sort(times, std::greater(), [](const auto& each) { return each.second.used; });
  std::chrono::nanoseconds total{0};
  for (const auto& [account, time] : times) total += time.used;
  if (total.count() == 0) return;
  std::vector<std::string> parts;
  for (const auto& [account, time] : times) {
    const int64_t starts = (time.starts + state.seeds / 2) / state.seeds;
    parts.push_back(fmt::format("{} {} %{}", defused(account), (200 * time.used / total + 1) / 2,
                                starts > 1 ? fmt::format(" ({} starts)", starts) : ""));
  }
  terminal.print_line("  " + wrap(fmt::format("a seed took {} of processor time: {}", to_text(total / state.seeds),
                                              fmt::join(parts, ", ")),
                                  4, terminal.width()));
}

std::string in_words(const std::optional<StoreAge>& age) {
  if (!age) return fmt::format("no seed began with an old store; every fourth does, from seed {} on", kFirstOldSeed);
  if (!age->error.empty()) return "no seed began with an old store, because ageing it failed: " + defused(age->error);
  if (age->writes == 0) {
    return fmt::format("no seed began with an old store: {} writes led to no file call that a young one does not make",
                       with_commas(age->tried));
  }
  std::vector<std::string> calls;
  for (const nemesis::CrashPoint& call : age->late_calls) calls.push_back(defused(call_of(call)));
  return fmt::format("old seeds began with a store that had taken {} writes{}{}", with_commas(age->writes),
                     calls.empty() ? "" : "; only an old one makes these calls: ", checkers::join(calls));
}

void print_speed(Terminal& terminal, const CampaignState& state, const CampaignSettings& settings) {
  const double seconds = std::chrono::duration<double>(state.search_time).count();
  const double speed = seconds > 0 ? std::chrono::duration<double>(state.virtual_time).count() / seconds : 0;
  terminal.print_line(fmt::format(
      "  {} starting at {}, {} in {} with {} {}: {} × real time", seeds_in_words(state.seeds), settings.first_seed,
      simulated_time(state), to_text(state.search_time), settings.jobs, settings.jobs == 1 ? "process" : "processes",
      speed < 1 ? fmt::format("{:.2f}", speed) : with_commas(static_cast<int64_t>(speed))));
  if (state.continued_seeds > 0) {
    terminal.print_line(
        fmt::format("  {} of them repeated an earlier seed, with a fault at a new crash point or assertion",
                    with_commas(state.continued_seeds)));
  }
  if (const auto& ageing = settings.frame.pace.ageing)
    terminal.print_line("  " + wrap(in_words(ageing->age), 4, terminal.width()));
  print_processor_times(terminal, state);
}

void print_remarks(Terminal& terminal, const CampaignState& state, const CampaignSettings& settings,
                   const SearchStrategy& strategy) {
  for (const std::string& line : settings.known.lines) {
    const auto fits = [&line](const FoundClass& each) { return KnownFindings::matches(line, each.failure); };
    if (std::ranges::none_of(state.known, fits)) terminal.print_line("  known, but not seen  " + defused(line));
  }
  if (!state.difference.empty() || state.interrupted) return;
  for (const FoundClass& found : state.found) {
    const std::vector<std::string> lines = strategy.remarks(found.failure, settings.frame);
    if (!lines.empty()) terminal.print_line(fmt::format("\n  {}", fmt::join(lines, "\n  ")));
  }
}

int fuzz_command(const TypedFlags& of_seeds, TypedFlags of_search) {
  auto setup = setup_of_seeds(of_seeds);
  if (!setup) return refuse_flags(setup.error());
  CampaignSettings& settings = setup->settings;
  if (auto read = read_search_flags(of_search, settings); !read) return complain(kBadArguments, read.error());
  const bool json = of_search.contains("json");
  const std::string junit = of_search["junit"];
  if (const std::string why = junit.empty() ? "" : why_not_writable("--junit", junit); !why.empty())
    return complain(kBadArguments, why);
  if (auto created = create_search_directory(of_search["store"], settings); !created)
    return complain(kBadArguments, created.error());
  const std::filesystem::path file = settings.directory / kSearchFileName;
  const SearchTask task{program_version(), setup->arguments, settings.first_seed, settings.runs};
  CampaignState searched;  // as it was before shrinking, which is what the file holds
  settings.save = [&](const CampaignState& now) { return write_search_file(file, task, searched = now); };
  // Saves the result file before the first seed runs, so that `fuzz merge` finds the range of seeds in it even if the
  // search is killed at once.
  if (auto saved = settings.save({}); !saved) return complain(kBadArguments, "--store: " + saved.error());

  Signals signals;
  Terminal terminal(json ? stderr : stdout);
  const SearchStrategy& strategy = *setup->strategy;
  if (const std::string warning = strategy.warning(); !warning.empty()) terminal.print_line(wrap(warning, 0));
  settings.frame.pace = strategy.pace(settings.frame);
  if (!settings.from.empty()) {
    if (const auto run = settings_of_seed(settings.frame, strategy, settings.first_seed, settings.from); !run)
      return complain(kBadArguments, "--from: " + run.error());
  }
  print_plan(terminal, *setup);
  print_pace(terminal, settings.frame);
  const CampaignState state = run_campaign(settings, strategy, progress_on(terminal));
  terminal.clear_status();

  if (state.seeds > 0 || state.error.empty()) print_speed(terminal, state, settings);
  print_findings(terminal, state, task.arguments);
  print_remarks(terminal, state, settings, strategy);
  print_given_up(terminal, settings.known.lines);
  const checkers::Verdict verdict = verdict_of_search(state, !state.interrupted && state.error.empty());
  if (auto saved = write_search_file(file, task, searched, std::string(checkers::to_string(verdict))); !saved)
    complain(0, saved.error());
  if (!write_junit(junit, {{.name = "fuzz", .results = {}, .cases = junit_cases(state, verdict, task.arguments)}}))
    return kHarnessFailed;
  if (!state.error.empty())
    return complain(state.refused ? kBadArguments : kHarnessFailed, for_this_command(state.error));
  if (json) print_results(to_value(state, settings.first_seed, verdict));
  if (state.interrupted && state.found.empty()) {
    terminal.print_line(fmt::format("  to continue, search again with --seed {}",
                                    settings.first_seed + static_cast<uint64_t>(state.consecutive_seeds)));
  }
  terminal.print_line(last_line_of_search(state, verdict));
  if (state.interrupted || !state.found.empty()) return checkers::exit_code(verdict);
  const std::string why = state.seeds == 0 ? "unknown: no run finished in time; use a longer --time, or --runs 1"
                                           : why_search_is_unknown(state);
  return why.empty() ? checkers::exit_code(verdict) : complain(checkers::exit_code(verdict), why);
}

}  // namespace

std::expected<void, std::string> create_search_directory(const std::string& store, CampaignSettings& settings) {
  const auto directory = create_other_directory(store, kSearchesFolder);
  if (!directory) return std::unexpected("--store: " + directory.error());
  settings.directory = *directory;
  const SwarmFrame& frame = settings.frame;
  std::vector<Flag> own{{"bin", command_of(frame.program)}, {"target", frame.target}, {"mend", frame.plugin_file}};
  for (const auto& [name, value] : frame.flags) own.push_back({name, value});
  mark_as_own(*directory, own);
  return {};
}

CarryOut with_own_flags_only(const CLI::App& app, CarryOut carry_out) {
  return [&app, carry_out = std::move(carry_out)] {
    for (const CLI::Option* option : app.get_parent()->get_options()) {
      if (option->count() > 0)
        return complain(kBadArguments,
                        fmt::format("{} must come after the word \"{}\"", option->get_name(), app.get_name()));
    }
    return carry_out();
  };
}

CarryOut add_fuzz(CLI::App& app) {
  auto of_seeds = std::make_shared<TypedFlags>(), of_search = std::make_shared<TypedFlags>();
  app.footer(R"(Examples
  harness fuzz --time 10m
      Search all workloads and faults of the built-in store for ten minutes.
  harness fuzz --workload cart --nemesis partition,kill --runs 1000 --seed 1
  harness fuzz --bug forget-hints --first-only
      Plant a bug, stop when it is found, and shrink the failing run.
  harness fuzz -w broadcast --bin ./node.py --nodes 5 --nemesis partition
      Test a Maelstrom node.
  harness fuzz --target ./mystore.toml --time 10m --jobs 4
      Test a real database on virtual time.

Each seed is one simulated run with a random cluster, load and set of faults.
Failures are grouped by checker and anomaly. One of each group is shrunk and
saved in a folder; harness serve lists them. To replay one, use
  harness run --sim --schedule FOLDER/schedule.txt
Without --sim, it is replayed on real processes.

To search on several machines, give each its own --seed and --runs, and combine
the results with harness fuzz merge.
)");
  add_flags(app, kOfSeeds, *of_seeds);
  add_flags(app, kOfSearch, *of_search);
  CLI::App* reconcile = app.add_subcommand("reconcile", "test a CRDT or a merge function");
  CLI::App* placement =
      app.add_subcommand("placement", "test your own function that assigns keys to nodes, such as a hash ring");
  CLI::App* merge = app.add_subcommand("merge", "combine searches that ran on several machines");
  CLI::App* recheck = app.add_subcommand("recheck", "run old findings against a new build");
  const std::vector<std::pair<const CLI::App*, CarryOut>> subcommands = {
      {reconcile, add_reconcile != nullptr ? add_reconcile(*reconcile) : nullptr},
      {placement, add_placement(*placement)},
      {merge, add_fuzz_merge(*merge)},
      {recheck, add_fuzz_recheck(*recheck)}};
  return [of_seeds, of_search, subcommands] {
    for (const auto& [subcommand, carry_out] : subcommands) {
      if (subcommand->parsed()) return carry_out();
    }
    return fuzz_command(*of_seeds, with_defaults(kOfSearch, *of_search));
  };
}

}  // namespace harness
