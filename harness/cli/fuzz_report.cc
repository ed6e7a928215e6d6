#include "harness/cli/fuzz_report.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <sstream>

#include "checkers/explain.h"
#include "harness/base/duration.h"
#include "harness/base/loop.h"
#include "harness/base/read_file.h"
#include "harness/base/shell.h"
#include "harness/cli/print_schedule.h"
#include "harness/cli/results.h"
#include "harness/report/advice.h"
#include "harness/report/text.h"
#include "harness/search/fuzz/finding.h"
#include "harness/search/fuzz/repeatable.h"
#include "harness/search/fuzz/search_file.h"
#include "harness/session/protection.h"
#include "harness/session/results/store.h"

namespace harness {

namespace {

std::string progress_of_search(const CampaignState& state, const FoundClass* shrinking) {
  std::string line = fmt::format("  {}  {}", seeds_in_words(state.seeds), simulated_time(state));
  for (const FoundClass& found : state.found) {
    line +=
        fmt::format("  │ {} ×{}, seed {}", to_text(found.failure), with_commas(found.seeds.size()), found.first_seed);
  }
  for (const auto& [seed, failure] : state.naming)
    line += fmt::format("  │ seed {} has failed ({}); finding the faults that it needs", seed, to_text(failure));
  if (state.is_ageing) line += "  │ writing to the store until it takes a snapshot or compacts its files";
  if (shrinking != nullptr) line += fmt::format("  │ shrinking {}", to_text(shrinking->failure));
  return line;
}

void print_class(Terminal& terminal, const FoundClass& found, const CampaignState& state,
                 const std::vector<std::string>& arguments) {
  terminal.print_line("");
  terminal.print_line("  " + terminal.paint(Colour::kRed, "✗ " + to_text(found.failure)) +
                      fmt::format("   found in {} of {}, first in seed {}", with_commas(found.seeds.size()),
                                  seeds_in_words(state.seeds), found.first_seed));
  std::istringstream lines(found.crash);
  for (std::string line; std::getline(lines, line);) terminal.print_line("    " + wrap(defused(line), 6));
  if (found.smallest) {
    terminal.print_line(fmt::format("    the schedule was shrunk from {} lines to {} (it took {} runs and {})",
                                    found.smallest->lines_before, found.smallest->lines_after, found.smallest->runs,
                                    to_text(found.smallest->time)));
    if (!found.problem.empty()) terminal.print_line("    not shrunk further: " + found.problem);
    if (found.smallest->unfinished && !found.folder.empty()) {
      terminal.print_line(fmt::format("    {}; to shrink further  {}",
                                      found.smallest->interrupted ? "interrupted" : "ran out of time",
                                      command_to_shrink_further(found.folder)));
    }
    print_why_long(terminal, *found.smallest, "    ");
    print_schedule(terminal, found.smallest->schedule);
    if (!found.folder.empty()) terminal.print_line("    again  " + command_to_repeat(found.folder));
  } else if (!state.difference.empty()) {
    terminal.print_line("    not shrunk: the program behaves differently when a run is repeated");
  } else if (!found.problem.empty()) {
    terminal.print_line("    not shrunk: " + found.problem);
  } else {
    terminal.print_line("    not shrunk; to shrink it  " +
                        fuzz_command_line(arguments, found.first_seed, 1, found.from));
    if (!found.folder.empty()) terminal.print_line("    again  " + command_to_repeat(found.folder));
  }
  print_files_of_finding(terminal, found.folder, "    ");
}

constexpr const char* kHowToGetEvidence =
    "If operations fail even without faults, fix the store or its client. Otherwise run harness fuzz with a longer "
    "--time-limit, other faults in --nemesis, or more --runs";

std::string name_of_guarantee(const Guarantee& guarantee) {
  return fmt::format("checker {} (workload {})", guarantee.checker, guarantee.workload);
}

// Names each guarantee for which most seeds had no evidence.
void print_untested(Terminal& terminal, const CampaignState& state, const std::vector<std::string>& arguments) {
  bool any = false;
  for (const auto& [guarantee, evidence] : state.evidence) {
    if (!evidence.is_mostly_untested()) continue;
    any = true;
    const auto print = [&terminal](const std::string& text) {
      terminal.print_line("    " + wrap(for_this_command(defused(text)), 6, terminal.width()));
    };
    const int64_t untested = evidence.untested.size();
    terminal.print_line("");
    terminal.print_line(
        fmt::format("  {}  {}: nothing to check in {} of {}",
                    terminal.paint(Colour::kYellow, evidence.is_never_tested() ? "never tested" : "seldom tested"),
                    name_of_guarantee(guarantee), with_commas(untested),
                    seeds_in_words(untested + std::min(evidence.tested, INT64_MAX - untested))));
    if (!evidence.promise.empty()) print("promise  " + evidence.promise);
    print(fmt::format("seed {}  {}", evidence.example(), evidence.why));
    terminal.print_line("    again  " + fuzz_command_line(arguments, evidence.example(), 1));
  }
  if (any) terminal.print_line("\n  " + wrap(kHowToGetEvidence, 2, terminal.width()));
}

checkers::Value untested_to_value(const SearchEvidence& all) {
  checkers::List untested;
  for (const auto& [guarantee, evidence] : all) {
    if (!evidence.is_mostly_untested()) continue;
    untested.push_back(checkers::Map{{"workload", guarantee.workload},
                                     {"checker", guarantee.checker},
                                     {"promise", evidence.promise},
                                     {"tested_seeds", evidence.tested},
                                     {"untested_seeds", evidence.untested.size()},
                                     {"seed", std::to_string(evidence.example())},
                                     {"why", evidence.why}});
  }
  return untested;
}

// The kinds of goals, the most important first, each with a way to reach more of them.
constexpr struct GoalKind {
  std::string_view prefix, plural, advice;
} kGoalKinds[] = {
    {"fault: ", "faults", "more --runs, or fewer in --nemesis"},
    {"command: ", "commands", "--nemesis custom"},
    {"assertion: ", "assertions", "more --runs, or lower limits in the store"},
    {"crash point: ", "crash points", "more --runs with --nemesis kill,power-loss"},
    {"during a fault: ", "steps of snapshots or compactions during a fault", "more --runs"},
    {"row: ", "parts of episodes", "more --runs"},
    {"pair: ", "pairs of such parts", "more --runs"},
};

// Returns one line about the goals of one kind that no seed has reached, or "".
std::string line_of_gaps(const GoalKind& kind, const SearchCoverage& goals, int width) {
  std::vector<std::string> missed;
  int all = 0;
  for (const auto& [goal, seeds] : goals) {
    if (!goal.starts_with(kind.prefix)) continue;
    ++all;
    if (seeds == 0) missed.push_back(on_one_line(goal.substr(kind.prefix.size())));
  }
  if (missed.empty()) return "";
  constexpr int kMinExamples = 24;
  const std::string begin = fmt::format("    {} of {} {} (", missed.size(), all, kind.plural);
  const std::string end = for_this_command(fmt::format("): try {}", kind.advice));
  return begin + clip(checkers::join(missed), std::max(kMinExamples, width - width_of(begin + end))) + end;
}

// A heading, and a line for each kind of goal. A search of the built-in store has only combinations, and any other only
// kGoalKinds.
std::vector<std::string> lines_of_unreached(const Terminal& terminal, const CampaignState& state) {
  std::vector<std::string> lines;
  if (state.seeds == 0 || state.stopped_at_first) return lines;
  for (const GoalKind& kind : kGoalKinds) lines.push_back(line_of_gaps(kind, state.coverage, terminal.width()));
  if (state.found.empty() && !state.reached.empty()) {
    SearchCoverage combinations = state.reached;
    for (const std::string_view fault : kCombinedFaults) {
      for (const std::string_view work : kCombinedWork) combinations.emplace(combination_of(work, fault), 0);
    }
    lines.push_back(
        line_of_gaps({"", "combinations", "more --runs with --nemesis all"}, combinations, terminal.width()));
  }
  std::erase(lines, "");
  if (lines.empty()) return lines;
  lines.insert(lines.begin(),
               fmt::format("  {}  ({} all that was reached)", terminal.paint(Colour::kYellow, "never reached"),
                           state.coverage.empty() ? "--json lists" : "--json and harness serve list"));
  return lines;
}

// Prints at most five lines: what most seeds have left out, and then the goals that none has reached.
void print_gaps(Terminal& terminal, const CampaignState& state) {
  constexpr size_t kMaxLines = 5;
  std::vector<std::pair<std::string, int64_t>> left_out;
  for (const auto& [what, seeds] : state.not_tested) {
    // What few seeds have left out, others have tested.
    if (state.found.empty() && seeds > (state.seeds - 1) / 4)
      left_out.emplace_back(for_this_command(on_one_line(what)), seeds);
  }
  std::ranges::stable_sort(left_out, std::greater(), [](const auto& each) { return each.second; });
  std::vector<std::string> unreached = lines_of_unreached(terminal, state);
  unreached.resize(std::min(unreached.size(), kMaxLines - (left_out.empty() ? 0 : 1)));
  const size_t room = kMaxLines - unreached.size();
  std::vector<std::string> others;
  for (size_t i = 0; i < left_out.size(); ++i) {
    const auto& [what, seeds] = left_out[i];
    if (left_out.size() > room && i + 1 >= room) {
      others.push_back(what.substr(0, what.find(" (")));  // without its reason
    } else {
      terminal.print_line(
          fmt::format("  in {} of {}, this was not tested: {}", with_commas(seeds), seeds_in_words(state.seeds), what));
    }
  }
  if (!others.empty()) {
    terminal.print_line(
        clip(fmt::format("  not tested ({} gaps; see --json): {}", others.size(), fmt::join(others, "; ")),
             terminal.width()));
  }
  for (const std::string& line : unreached) terminal.print_line(line);
}

checkers::Value class_to_value(const FoundClass& found) {
  checkers::Value value;
  value.set("checker", found.failure.checker);
  value.set("anomaly", found.failure.anomaly);
  value.set("name", to_text(found.failure));
  value.set("signature", found.failure.signature);
  if (found.failure.needs) value.set("needs", to_text(*found.failure.needs));
  if (found.failure.symptom) value.set("symptom", title_of(found.failure));
  if (!found.from.empty()) value.set("from", found.from);
  value.set("seeds", found.seeds.size());
  value.set("first_seed", std::to_string(found.first_seed));
  value.set("found_after", found.found_after);
  if (found.smallest) value.set("smallest", to_value(*found.smallest));
  if (!found.folder.empty()) value.set("folder", found.folder.string());
  if (!found.problem.empty()) value.set("problem", found.problem);
  return value;
}

}  // namespace

std::string seeds_in_words(int64_t seeds) { return with_commas(seeds) + (seeds == 1 ? " seed" : " seeds"); }

std::string simulated_time(const CampaignState& state) {
  const double minutes = std::chrono::duration<double>(state.virtual_time).count() / 60;
  return minutes < 60 ? fmt::format("{:.1f} min simulated", minutes) : fmt::format("{:.1f} h simulated", minutes / 60);
}

void print_why_long(Terminal& terminal, const Smallest& smallest, const std::string& indent) {
  constexpr size_t kLong = 20;
  const auto is_limit = [](const std::string& flag) { return flag.starts_with("require-"); };
  if (smallest.lines_after > kLong && std::ranges::any_of(words_of(smallest.schedule.header), is_limit))
    terminal.print_line(
        indent + "the schedule stays long, because the failed --require-… limit is measured over all operations");
}

void print_files_of_finding(Terminal& terminal, const std::filesystem::path& folder, const std::string& indent) {
  for (const std::filesystem::path file :
       {"story.txt", "stack.txt", "report.html", "messages.svg", "nodes/timeline.txt"}) {
    if (std::error_code ignored; !folder.empty() && std::filesystem::exists(folder / file, ignored))
      terminal.print_line(fmt::format("{}{}  {}", indent, file.stem().string(), shown(folder / file)));
  }
  if (std::error_code ignored; !folder.empty() && std::filesystem::exists(folder / "stack.txt", ignored))
    terminal.print_line(fmt::format("{}debug  {} debug {}", indent, program_name(), shell_quoted(shown(folder))));
}

CampaignProgress progress_on(Terminal& terminal) {
  return
      [&terminal, next = SteadyClock::time_point()](const CampaignState& state, const FoundClass* shrinking) mutable {
        if (SteadyClock::now() < next) return;
        next = SteadyClock::now() + Millis(terminal.interactive() ? 100 : 5'000);
        terminal.show_status(progress_of_search(state, shrinking));
      };
}

void print_findings(Terminal& terminal, const CampaignState& state, const std::vector<std::string>& arguments) {
  if (!state.unknown_seeds.empty()) {
    terminal.print_line(
        fmt::format("  {} of them ended as unknown: a checker had nothing to check, or no fault took effect",
                    with_commas(state.unknown_seeds.size())));
    const auto is_named = [](const auto& each) { return each.second.is_mostly_untested(); };
    if (state.unknown_seeds.size() > state.seeds / 2 && std::ranges::none_of(state.evidence, is_named)) {
      terminal.print_line("    " +
                          wrap(fmt::format("{}\n{}", for_this_command(defused(state.why_unknown)), kHowToGetEvidence),
                               4, terminal.width()));
    }
  }
  std::vector<ProtectedPath> paths;
  for (const auto& [path, seeds] : state.protected_from_removal) paths.push_back({path, true});
  for (const auto& [path, seeds] : state.protected_from_change) paths.push_back({path, false});
  if (!paths.empty()) terminal.print_line("  " + wrap(protection_note(paths), 2, terminal.width()));
  print_gaps(terminal, state);
  print_untested(terminal, state, arguments);
  if (!state.aborted_seeds.empty()) {
    terminal.print_line(
        fmt::format("\n  {}  {} ended with an error\n    {}\n    again  {}",
                    terminal.paint(Colour::kYellow, "no verdict"), seeds_in_words(state.aborted_seeds.size()),
                    wrap(for_this_command(defused(state.why_aborted)), 4, terminal.width()),
                    fuzz_command_line(arguments, state.aborted_seeds.ranges().begin()->first, 1, state.aborted_from)));
  }
  if (!state.known.empty()) terminal.print_line("");
  for (const FoundClass& known : state.known)
    terminal.print_line(fmt::format("  known, in {}  {}", seeds_in_words(known.seeds.size()), to_text(known.failure)));
  for (const FoundClass& found : state.found) print_class(terminal, found, state, arguments);
  if (state.difference.empty()) return;
  terminal.print_line("");
  terminal.print_line(
      "  " + terminal.paint(Colour::kYellow, "not repeatable") + "  " +
      wrap(fmt::format("{}. Failures therefore cannot be replayed or shrunk. {}", state.difference, kHowToRepeat), 18));
}

void print_given_up(Terminal& terminal, const std::vector<std::string>& known_lines) {
  if (!known_lines.empty()) terminal.print_line("");
  for (const std::string& line : known_lines)
    terminal.print_line("  not tested, because it is known: " + defused(given_up_by(line)));
}

std::string why_search_is_unknown(const CampaignState& state) {
  if (!state.aborted_seeds.empty())
    return fmt::format("unknown: {} ended with an error", seeds_in_words(state.aborted_seeds.size()));
  std::vector<std::string> never;
  for (const auto& [guarantee, evidence] : state.evidence) {
    if (evidence.is_never_tested()) never.push_back(name_of_guarantee(guarantee));
  }
  if (!never.empty())
    return fmt::format("unknown: no seed gave {} anything to check. {}", fmt::join(never, ", "), kHowToGetEvidence);
  if (state.seeds == 0 || state.unknown_seeds.size() < state.seeds) return "";
  return fmt::format("unknown: in every seed, some checker had nothing to check ({}). {}",
                     for_this_command(state.why_unknown), kHowToGetEvidence);
}

std::string last_line_of_search(const CampaignState& state, checkers::Verdict verdict) {
  const std::string clear = state.known.empty() ? "no failure" : "no new failure";
  const std::string outcome = !state.found.empty() ? checkers::count(std::ssize(state.found), "finding")
                              : verdict == checkers::Verdict::kValid ? clear
                                                                     : clear + " so far";
  std::string line =
      fmt::format("  {}{} in {}", state.interrupted ? "interrupted; " : "", outcome, seeds_in_words(state.seeds));
  if (state.injected.empty()) return line;  // no seed has finished, or an older version has searched
  std::vector<std::string> nemeses;
  for (const auto& [name, seeds] : state.injected) {
    if (name != "none") nemeses.push_back(name);
  }
  return line + (nemeses.empty() ? "; no faults were injected" : "; faults injected: " + checkers::join(nemeses));
}

std::vector<JunitCase> junit_cases(const CampaignState& state, checkers::Verdict verdict,
                                   const std::vector<std::string>& arguments) {
  std::vector<JunitCase> cases = {{"search", verdict == checkers::Verdict::kUnknown ? "unknown" : "valid",
                                   seeds_in_words(state.seeds), state.error + why_search_is_unknown(state)}};
  for (const FoundClass& found : state.found) {
    const std::string schedule = found.smallest ? nemesis::to_text(found.smallest->schedule) : "";
    const std::string explanation =
        found.folder.empty() ? found.crash : read_file(found.folder / "explanation.txt").value_or("");
    cases.push_back({to_text(found.failure), "invalid", "found in " + seeds_in_words(found.seeds.size()),
                     fmt::format("{}\n{}\nagain: {}", explanation, schedule,
                                 fuzz_command_line(arguments, found.first_seed, 1, found.from))});
  }
  for (const FoundClass& known : state.known)
    cases.push_back({to_text(known.failure), "reported", "known; found in " + seeds_in_words(known.seeds.size())});
  return cases;
}

checkers::Verdict verdict_of_search(const CampaignState& state, bool complete) {
  return checkers::verdict_of(std::ssize(state.found),
                              complete && why_search_is_unknown(state).empty() ? state.seeds : 0);
}

checkers::Value to_value(const CampaignState& state, uint64_t first_seed, checkers::Verdict verdict) {
  checkers::Value value;
  value.set("verdict", checkers::to_string(verdict));
  value.set("seeds", state.seeds);
  value.set("first_seed", std::to_string(first_seed));
  value.set("failed_seeds", state.failed_seeds);
  value.set("unknown_seeds", state.unknown_seeds.size());
  value.set("not_tested", checkers::Map(state.not_tested.begin(), state.not_tested.end()));
  value.set("injected", checkers::Map(state.injected.begin(), state.injected.end()));
  value.set("untested", untested_to_value(state.evidence));
  value.set("seconds", std::chrono::duration<double>(state.search_time).count());
  value.set("simulated_seconds", std::chrono::duration<double>(state.virtual_time).count());
  checkers::Value times;
  for (const auto& [account, time] : state.processor_times)
    times.set(account, std::chrono::duration<double>(time.used).count());
  if (times.is_map()) value.set("processor_seconds", std::move(times));
  checkers::List found;
  for (const FoundClass& each : state.found) found.push_back(class_to_value(each));
  value.set("found", std::move(found));
  checkers::List known;
  for (const FoundClass& each : state.known) known.push_back(class_to_value(each));
  value.set("known", std::move(known));
  value.set("aborted_seeds", state.aborted_seeds.size());
  value.set("coverage", coverage_to_value(state.coverage));
  if (!state.why_aborted.empty()) value.set("why_aborted", state.why_aborted);
  if (!state.reached.empty()) value.set("reached", checkers::Map(state.reached.begin(), state.reached.end()));
  if (!state.difference.empty()) value.set("not_repeatable", state.difference);
  return value;
}

}  // namespace harness
