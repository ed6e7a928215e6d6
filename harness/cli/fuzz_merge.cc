// The command `harness fuzz merge`.
#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <optional>

#include "harness/base/duration.h"
#include "harness/base/shell.h"
#include "harness/base/signals.h"
#include "harness/cli/flags.h"
#include "harness/cli/fuzz.h"
#include "harness/cli/fuzz_report.h"
#include "harness/cli/options.h"
#include "harness/cli/results.h"
#include "harness/report/text.h"
#include "harness/search/fuzz/merge.h"
#include "harness/search/fuzz/strategy.h"
#include "harness/session/results/store.h"
#include "harness/session/run.h"

namespace harness {

namespace {

struct MergeFlags {
  std::vector<std::string> folders;
  uint64_t seed = 1;
  std::optional<int64_t> runs;
  std::string target;
  std::string program;
  std::string plugin_file;
  std::string shrink_time;  // empty: SearchStrategy::shrink_time()
  std::string store = "store";
  bool json = false;
};

// Returns the arguments for rerunning the failing seeds, or an error if they cannot be run here. The values of --bin,
// --target and --plugin come from the command line, never from the result file. That file is not trusted to name a
// program to execute, and its paths may be those of another machine.
std::expected<std::vector<std::string>, std::string> arguments_to_shrink(const SearchTask& task,
                                                                         const MergeFlags& flags) {
  if (task.harness_version != program_version()) {
    return std::unexpected(fmt::format("the search was made with version {} of the harness, but this is version {}",
                                       task.harness_version, program_version()));
  }
  std::vector<std::string> arguments = task.arguments;
  for (size_t i = 0; i < arguments.size(); ++i) {
    const std::string flag = arguments[i].substr(0, arguments[i].find('='));
    const bool is_built_in = flag == arguments[i] && i + 1 < arguments.size() &&
                             (arguments[i + 1] == "maelstrom" || arguments[i + 1] == "dynamo");
    if (flag != "--bin" && flag != "--plugin" && flag != "--mend" && (flag != "--target" || is_built_in)) continue;
    const std::string& typed = flag == "--bin" ? flags.program : flag == "--target" ? flags.target : flags.plugin_file;
    if (typed.empty()) return std::unexpected(fmt::format("the search ran with {0}; pass {0} to fuzz merge too", flag));
    if (flag != arguments[i]) {
      arguments[i] = fmt::format("{}={}", flag, typed);
    } else if (++i < arguments.size()) {
      arguments[i] = typed;
    }
  }
  return arguments;
}

// Shrinks one failure of each failure class. If that is not possible, the reason is stored with the class. Returns an
// error only if a flag is wrong.
std::expected<void, std::string> shrink_merged(CampaignState& state, const SearchFile& search, const MergeFlags& flags,
                                               Terminal& terminal) {
  const auto time = parse_duration(flags.shrink_time);
  if (!time && !flags.shrink_time.empty()) return std::unexpected("--shrink-time: " + time.error());
  if (state.found.empty() || time == Millis(0)) return {};
  const auto arguments = arguments_to_shrink(search.task, flags);
  if (!arguments) {
    for (FoundClass& found : state.found) {
      if (found.problem.empty()) found.problem = arguments.error();
    }
    return {};
  }
  auto setup = fuzz_setup_of(*arguments);
  if (!setup) return std::unexpected(defused(fmt::format("the flags in {}: {}", shown(search.path), setup.error())));
  if (auto created = create_search_directory(flags.store, setup->settings); !created) return created;
  if (time) setup->settings.shrink_time = *time;
  setup->settings.frame.pace = setup->strategy->pace(setup->settings.frame);
  shrink_found(state, setup->settings, *setup->strategy, progress_on(terminal));
  terminal.clear_status();
  return {};
}

void print_merge_summary(Terminal& terminal, const MergedSearches& merged, size_t searches) {
  constexpr int kWidthOfSeeds = 60;
  const CampaignState& state = merged.state;
  terminal.print_line(fmt::format("  {} in {} {}, {}", seeds_in_words(state.seeds),
                                  with_commas(static_cast<int64_t>(searches)), searches == 1 ? "search" : "searches",
                                  simulated_time(state)));
  if (!merged.searched.empty()) terminal.print_line("  searched  " + clip(to_text(merged.searched), kWidthOfSeeds));
}

void print_missing(Terminal& terminal, const MergedSearches& merged, const SearchTask& task) {
  constexpr size_t kMostLines = 20;
  for (size_t i = 0; i < std::min(kMostLines, merged.errors.size()); ++i) {
    terminal.print_line("  " + terminal.paint(Colour::kYellow, "stopped by an error") + "  " + merged.errors[i]);
  }
  if (merged.missing.empty()) return;
  terminal.print_line("");
  terminal.print_line(fmt::format("  {}  {}. Run these commands, then merge their results too:",
                                  terminal.paint(Colour::kYellow, "missing"), seeds_in_words(merged.missing.size())));
  const SeedSet::Ranges& ranges = merged.missing.ranges();
  size_t printed = 0;
  for (const auto& [first, last] : ranges) {
    if (printed++ == kMostLines) {
      return terminal.print_line(fmt::format("    … and {} more ranges; --json lists all", ranges.size() - kMostLines));
    }
    SeedSet range;
    range.add(first, last);
    terminal.print_line("    " + fuzz_command_line(task.arguments, first, range.size()));
  }
}

std::string how_to_complete(const MergedSearches& merged) {
  if (!merged.missing.empty()) return "search the missing seeds";
  if (!merged.errors.empty())
    return "repeat the searches that stopped with an error, then merge again without their old results";
  return "no run finished; search with a longer --time, or with --runs";
}

checkers::Value to_value(const MergedSearches& merged, size_t searches, checkers::Verdict verdict) {
  const SeedSet::Ranges& searched = merged.searched.ranges();
  checkers::Value value = to_value(merged.state, searched.empty() ? 0 : searched.begin()->first, verdict);
  value.set("searches", static_cast<int64_t>(searches));
  value.set("searched", to_text(merged.searched));
  checkers::List missing, errors;
  for (const auto& [first, last] : merged.missing.ranges()) {
    SeedSet range;
    range.add(first, last);
    missing.push_back(checkers::Map{{"seed", std::to_string(first)}, {"runs", range.size()}});
  }
  for (const std::string& error : merged.errors) errors.push_back(error);
  value.set("missing", std::move(missing));
  value.set("errors", std::move(errors));
  return value;
}

int merge_command(const MergeFlags& flags) {
  const Signals signals;
  const auto searches = read_searches({flags.folders.begin(), flags.folders.end()});
  if (Signals::interrupted())
    return complain(kNoVerdict, "interrupted before all searches were read; merge them again");
  if (!searches) return complain(kBadArguments, searches.error());
  std::optional<SeedSet> expected;
  if (flags.runs) expected = seeds_from(flags.seed, *flags.runs);
  auto merged = merge_searches(*searches, expected);
  if (!merged) return complain(kBadArguments, merged.error());

  Terminal terminal(flags.json ? stderr : stdout);
  CampaignState& state = merged->state;
  if (auto shrunk = shrink_merged(state, searches->front(), flags, terminal); !shrunk) {
    return complain(kBadArguments, shrunk.error());
  }
  const SearchTask& task = searches->front().task;
  print_merge_summary(terminal, *merged, searches->size());
  print_findings(terminal, state, task.arguments);
  std::vector<std::string> known;
  for (const FoundClass& each : state.known) known.push_back(to_text(each.failure));
  print_given_up(terminal, known);
  print_missing(terminal, *merged, task);

  const bool complete = merged->missing.empty() && merged->errors.empty();
  const checkers::Verdict verdict = verdict_of_search(state, complete);
  if (flags.json) print_results(to_value(*merged, searches->size(), verdict));
  if (state.found.empty() && (!complete || state.seeds == 0))
    terminal.print_line("  the search is incomplete: " + how_to_complete(*merged));
  terminal.print_line(last_line_of_search(state, verdict));
  const std::string why = state.found.empty() ? why_search_is_unknown(state) : "";
  return why.empty() ? checkers::exit_code(verdict) : complain(checkers::exit_code(verdict), why);
}

}  // namespace

CarryOut add_fuzz_merge(CLI::App& app) {
  auto flags = std::make_shared<MergeFlags>();
  MergeFlags& f = *flags;
  app.footer(R"(Examples
  harness fuzz merge a b --runs 2000
      Combine these two searches, which ran on different machines:
        harness fuzz --seed 1    --runs 1000 --shrink-time 0s --store a
        harness fuzz --seed 1001 --runs 1000 --shrink-time 0s --store b

Every search writes a search.json with the seeds that it ran and those that
failed. This command reads those files, groups the failures, shrinks one of each
group, and prints the commands for any missing seeds. The searches must use the
same version of the harness, and the same flags for workload, faults and nodes.

Exit codes
  0 no seed failed and none is missing
  1 a seed failed
  2 no seed failed, but some are missing, or a guarantee was never tested
)");
  app.add_option("DIR", f.folders, "folders with results of harness fuzz; subfolders are included")
      ->required()
      ->type_name("");
  CLI::Option* runs = add_value(app, "--runs", "COUNT", f.runs,
                                "total number of seeds expected (default: all from the lowest to the highest)")
                          ->check(from_one_to(1'000'000'000));
  add_value(app, "--seed", "NUMBER", f.seed, "the first seed expected")->needs(runs);
  add_value(app, "--target", "FILE", f.target,
            "local path of the target file that the searches used; needed for shrinking");
  add_value(app, "--bin", "PROGRAM", f.program,
            "local path of the program that the searches tested; needed for shrinking");
  add_value(app, "--plugin,--mend", "FILE", f.plugin_file,
            "local path of the plugin that the searches used; needed for shrinking");
  add_search_flag(app, "shrink-time", f.shrink_time);
  add_value(app, "--store", "DIR", f.store, "folder for the shrunk failures");
  add_json_flag(app, f.json);
  return with_own_flags_only(app, [flags] { return merge_command(*flags); });
}

}  // namespace harness
