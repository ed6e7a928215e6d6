// The command `harness shrink`.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <map>
#include <set>

#include "checkers/findings/stored.h"
#include "checkers/history_file.h"
#include "checkers/verdict.h"
#include "harness/base/duration.h"
#include "harness/base/shell.h"
#include "harness/base/signals.h"
#include "harness/cli/command.h"
#include "harness/cli/fuzz_report.h"
#include "harness/cli/options.h"
#include "harness/cli/own_run.h"
#include "harness/cli/print_schedule.h"
#include "harness/cli/results.h"
#include "harness/cli/run_argument.h"
#include "harness/cli/spellings.h"
#include "harness/report/story/subject.h"
#include "harness/report/terminal.h"
#include "harness/report/text.h"
#include "harness/report/wording.h"
#include "harness/search/fuzz/campaign.h"
#include "harness/search/fuzz/finding.h"
#include "harness/search/fuzz/repeat.h"
#include "harness/search/fuzz/repeatable.h"
#include "harness/search/fuzz/strategy.h"
#include "harness/search/fuzz/symptoms.h"
#include "harness/session/protection.h"
#include "harness/session/results/store.h"
#include "harness/session/run.h"
#include "harness/settings/run_flags.h"
#include "harness/settings/schedule_file.h"

namespace harness {

namespace {

constexpr char kShrinkMark[] = ".shrunk";  // the last file that is written to --out

struct ShrinkFlags {
  TypedFlags code;             // the flags that name programs
  std::string what;            // a schedule, or the directory of a run
  std::string failure;         // the failure to shrink: CHECKER or CHECKER:ANOMALY; empty: the run's first failure
  std::optional<Millis> time;  // the time for shrinking; empty: SearchStrategy::shrink_time(), or 10m for real runs
  enum class World {
    kUsual,      // the simulated world first, unless that is not worth trying for this store and run
    kSimulated,  // the simulated world first
    kReal,
  } world = World::kUsual;
  int repeats = 3;  // real runs of each candidate
  std::string out;  // the folder for the result; empty: next to the input
  std::string bug;
  bool json = false;
};

namespace fs = std::filesystem;

void print_why_unfinished(Terminal& terminal, const ShrinkCounts& counts, const std::string& command_to_go_on) {
  if (counts.interrupted) return terminal.print_line("  interrupted; to shrink further  " + command_to_go_on);
  if (counts.unfinished) terminal.print_line("  ran out of time: a longer --time may give a smaller schedule");
}

// The run to shrink, the time allowed for shrinking, and the folder for the result.
struct Task {
  const ShrinkFlags& flags;
  const SearchStrategy& strategy;
  RunSettings settings;
  std::chrono::milliseconds time;
  fs::path out;
  fs::path run;             // the folder of the schedule
  checkers::Value results;  // of the run in that folder, if it was real and failed; else null
};

// The result of this checker in the real run, if that was invalid; else null.
checkers::Value real_violation(const Task& task, const std::string& checker) {
  for (const checkers::Value& result : task.results["results"].list()) {
    if (result["checker"].string() == checker && result["verdict"].string() == "invalid") return result;
  }
  return {};
}

// Returns the failure class that the user asked for, or the first class if the user named none.
std::optional<FailureClass> chosen(const std::vector<FailureClass>& failures, std::string wanted) {
  const std::string checker = wanted.substr(0, wanted.find(':'));
  wanted.replace(0, checker.size(), checker_named(checker));
  for (const FailureClass& each : failures) {
    const bool named = wanted.empty() || wanted == each.checker || wanted == each.checker + ":" + each.anomaly ||
                       wanted == to_folder(each) || has_name(each, wanted) ||
                       wanted == each.checker + ":" + checkers::title_of_anomaly(each.anomaly);
    if (named) return each;
  }
  return std::nullopt;
}

int nothing_to_shrink(const std::vector<FailureClass>& failures, const std::string& wanted, const std::string& where,
                      const std::string& advice) {
  std::vector<std::string> classes;
  for (const FailureClass& each : failures)
    classes.push_back(each.signature.empty() ? to_folder(each) : shell_quoted(to_text(each)));
  return complain(kNoVerdict,
                  classes.empty()
                      ? fmt::format("the run does not fail {}, so there is nothing to shrink. {}", where, advice)
                      : fmt::format("the run does not have the failure {}. Choose one of these with --failure: {}",
                                    wanted, fmt::join(classes, ", ")));
}

int interrupted_too_early() {
  return complain(kNoVerdict,
                  "interrupted before the failure was reproduced, so nothing was shrunk; run the command again");
}

checkers::Value to_value(const FailureClass& failure, const Smallest& smallest, const fs::path& folder) {
  checkers::Value value;
  value.set("checker", failure.checker);
  value.set("anomaly", failure.anomaly);
  value.set("name", to_text(failure));
  value.set("smallest", to_value(smallest));
  value.set("folder", folder.string());
  return value;
}

// Returns the exit code, or nothing if the simulated world does not repeat the failure of a real run.
std::optional<int> shrink_simulated(const Task& task, Terminal& terminal) {
  auto first = play(task.settings, task.strategy.system());
  if (Signals::interrupted()) return interrupted_too_early();
  const bool was_real = !task.results.is_null();
  if (!first && was_real) return {};
  if (!first) return complain(kHarnessFailed, first.error().message);
  if (was_real && task.flags.failure.empty())
    std::erase_if(first->failures,
                  [&](const FailureClass& each) { return real_violation(task, each.checker).is_null(); });
  // The run of a finding may have other failures too.
  const std::string recorded = recorded_results(task.run)["run"]["finding"].string();
  std::ranges::stable_partition(first->failures,
                                [&recorded](const FailureClass& each) { return has_name(each, recorded); });
  const std::optional<FailureClass> failure = chosen(first->failures, task.flags.failure);
  if (!failure && was_real) return {};
  if (!failure)
    return nothing_to_shrink(first->failures, task.flags.failure, "in simulation",
                             "Choose an invalid run, or try real processes with --real");
  if (!first->said.empty()) {
    const std::string difference =
        first_difference(task.settings, task.strategy.system(), first->said, after_real_time(std::chrono::minutes(10)));
    if (!difference.empty()) {
      if (was_real) return {};
      return complain(kNoVerdict,
                      fmt::format("the run differs when it is repeated, so it cannot be shrunk in simulation: {}. {}. "
                                  "To shrink it with real processes, use --real",
                                  difference, kHowToRepeat));
    }
  }
  const auto result =
      shrink_run(task.settings, task.strategy, *failure, task.time, task.out, [&](const Smallest& so_far) {
        if (!terminal.interactive()) return;
        terminal.show_status(
            fmt::format("  {} lines of {}, {} runs", so_far.lines_after, so_far.lines_before, so_far.runs));
      });
  terminal.clear_status();
  if (!result) return Signals::interrupted() ? interrupted_too_early() : complain(kHarnessFailed, result.error());
  mark_as_own(task.out, all_flags(task.settings));
  const Smallest& smallest = result->smallest;
  if (task.flags.json) print_results(to_value(*failure, smallest, task.out));
  terminal.print_line(fmt::format(
      "  The schedule was shrunk from {1} lines to {2} (it took {3} runs and {4}).\n  It still fails with \"{0}\".",
      to_text(*failure), smallest.lines_before, smallest.lines_after, smallest.runs, to_text(smallest.time)));
  print_why_unfinished(terminal, smallest, command_to_shrink_further(task.out));
  print_why_long(terminal, smallest, "  ");
  print_schedule(terminal, smallest.schedule);
  terminal.print_line("");
  if (!result->explanation.empty()) terminal.print_line("  " + wrap(result->explanation, 2) + "\n");
  if (!first->protected_paths.empty()) terminal.print_line("  " + wrap(protection_note(first->protected_paths), 2));
  print_files_of_finding(terminal, task.out, "  ");
  terminal.print_line("  again  " + command_to_repeat(task.out));
  return checkers::exit_code(checkers::Verdict::kInvalid);
}

nemesis::Schedule with_header(const RunSettings& settings) {
  nemesis::Schedule schedule = *settings.schedule;
  schedule.header = schedule_header(settings);
  return schedule;
}

// Runs schedules against real processes. Each run is a `harness run` in a child process.
class RealRuns {
 public:
  explicit RealRuns(fs::path folder) : folder_(std::move(folder)) {}

  // Runs a schedule, and returns the classes of failures that it shows. If the run could not be made, the list is
  // empty, and problem() says why.
  std::vector<FailureClass> play(const RunSettings& settings) {
    std::error_code ignored;
    fs::remove_all(folder_, ignored);
    fs::create_directories(folder_, ignored);
    const fs::path file = folder_ / "schedule.txt";
    if (auto written = write_file(file, nemesis::to_text(with_header(settings))); !written) {
      problem_ = written.error();
      return {};
    }
    TypedFlags flags = as_typed(all_flags(settings));
    flags.insert({{"schedule", file}, {"store", folder_ / "store"}, {"json", ""}});
    const ChildResult run = run_command_in_child(flags, /*captured=*/true);
    if (run.end == ChildResult::End::kVerdict) return classes_of(checkers::stored_judgement(run.results));
    const auto written = write_file(folder_ / "errors", run.errors);
    problem_ = written
                   ? fmt::format("a run ended with exit code {}; see {}", run.exit_code, (folder_ / "errors").string())
                   : written.error();
    return {};
  }
  fs::path folder() const { return folder_; }
  const std::string& problem() const { return problem_; }

 private:
  const fs::path folder_;
  std::string problem_;
};

// Real runs are slow, so the operations that the proof of the original run cites are tried first.
ShrinkOptions options_for_real(const Task& task, const FailureClass& failure) {
  ShrinkOptions options = task.strategy.shrink_options(task.settings);
  options.most_time = task.time;
  const checkers::Value result = real_violation(task, failure.checker);
  for (const checkers::Value& witness : result["witnesses"].list()) {
    if (witness["anomaly"].string() != failure.anomaly) continue;
    options.suspect = witness["key"].string();
    std::vector<int64_t> events;
    for (const checkers::Value& event : witness["events"].list()) events.push_back(event.integer());
    std::ifstream file(task.run / "history.jsonl");
    if (const auto history = checkers::read_history(file))
      options.proof = lines_of_events(events, *history, *task.settings.schedule);
    break;
  }
  return options;
}

int shrink_real(const Task& task, Terminal& terminal) {
  RunSettings settings = task.settings;
  settings.schedule->header.clear();
  RealRuns runs(task.out / "plays");
  const int times = task.flags.repeats;
  terminal.print_line(
      fmt::format("  shrinking with real processes for up to {}; ctrl-C stops and keeps the smallest schedule so far",
                  to_text(task.time)));
  // First finds out which classes of failures the original schedule shows, and how often.
  std::map<FailureClass, int> shown_in;
  for (int i = 0; i < times && !Signals::interrupted(); ++i) {
    for (const FailureClass& each : runs.play(settings)) ++shown_in[each];
  }
  if (Signals::interrupted()) return interrupted_too_early();
  std::vector<FailureClass> failures;
  for (const auto& [failure, count] : shown_in) failures.push_back(failure);
  std::stable_sort(failures.begin(), failures.end(),
                   [&](const auto& a, const auto& b) { return shown_in[a] > shown_in[b]; });
  const std::optional<FailureClass> failure = chosen(failures, task.flags.failure);
  if (!failure) {
    if (failures.empty() && !runs.problem().empty()) return complain(kHarnessFailed, runs.problem());
    return nothing_to_shrink(failures, task.flags.failure, fmt::format("in any of {} replays", times),
                             "If it fails only sometimes, raise --runs");
  }
  const Rate before{shown_in[*failure], times};
  terminal.print_line(fmt::format("  {}: {} lines, reproduced in {} runs", to_text(*failure),
                                  lines_of(*settings.schedule), to_text(before)));

  const fs::path kept = task.out / "run";  // holds the latest failing run, whose schedule is the smallest so far
  const Repeated::PlayOnce play_once = [&](const RunSettings& candidate) {
    std::vector<FailureClass> classes = runs.play(candidate);
    if (std::find(classes.begin(), classes.end(), *failure) == classes.end()) return classes;
    std::error_code ignored;
    fs::remove_all(kept, ignored);
    fs::rename(fs::canonical(runs.folder() / "store" / "latest", ignored), kept, ignored);
    return classes;
  };
  Repeated repeated(*failure, times, play_once);
  const StillFails still_fails = [&](const RunSettings& candidate) {
    return validate(candidate, task.strategy.system()).has_value() && repeated.fails(candidate);
  };
  const ShrinkOptions options = options_for_real(task, *failure);
  if (auto written = write_file(task.out / "original.txt", nemesis::to_text(with_header(task.settings))); !written)
    return complain(kHarnessFailed, written.error());
  mark_as_own(task.out, all_flags(task.settings));
  const Shrunk small = shrink(settings, still_fails, options, [&](const Shrunk& so_far) {
    (void)replace_file(task.out / "schedule.txt",
                       nemesis::to_text(with_header(so_far.settings)));  // a lasting error shows at the end
    const std::string line =
        fmt::format("  {} lines of {}   {} candidates in {} runs   the smallest failed in {}", so_far.lines_after,
                    so_far.lines_before, so_far.runs, repeated.plays(), to_text(repeated.last()));
    if (so_far.runs > 0) terminal.show_status(line);
  });
  terminal.clear_status();
  Rate after = repeated.rate(small.settings);
  if (Signals::interrupted()) after = repeated.last().plays > 0 ? repeated.last() : before;  // as measured earlier
  std::error_code ignored;
  fs::remove_all(runs.folder(), ignored);

  const nemesis::Schedule schedule = with_header(small.settings);
  const std::string rate = fmt::format("# {}, reproduced in {} runs\n", to_text(*failure), to_text(after));
  if (auto written = replace_file(task.out / "schedule.txt", nemesis::to_text(schedule) + rate); !written)
    return complain(kHarnessFailed, written.error());
  if (task.flags.json) {
    checkers::Value value = to_value(*failure, {small, schedule}, task.out);
    for (const auto& [name, rate_of] : {std::pair("rate_before", before), std::pair("rate_after", after)}) {
      value.set(name, checkers::Map{{"shown", rate_of.shown}, {"plays", rate_of.plays}});
    }
    print_results(value);
  }
  terminal.print_line(fmt::format(
      "  The schedule was shrunk from {1} lines to {2} (it took {3} candidates, {4} runs and {5}).\n  It still fails "
      "with \"{0}\".",
      to_text(*failure), small.lines_before, small.lines_after, small.runs, repeated.plays(), to_text(small.time)));
  print_why_unfinished(terminal, small,
                       fmt::format("{} shrink {} --real", program_name(), shell_quoted(shown(task.out))));
  terminal.print_line(
      fmt::format("  reproduction rate  {} before shrinking, {} after", to_text(before), to_text(after)));
  print_why_long(terminal, {small, schedule}, "  ");
  print_schedule(terminal, schedule);
  terminal.print_line("");
  terminal.print_line(
      fmt::format("  again  {} run --schedule {}", program_name(), shell_quoted(shown(task.out / "schedule.txt"))));
  terminal.print_line(fmt::format("  a failing run  {}", shown(kept)));
  print_files_of_finding(terminal, kept, "  ");
  return checkers::exit_code(checkers::Verdict::kInvalid);
}

// A real run records its hosts and has no trace. The shrunk run of a finding records neither, and is simulated.
bool ran_on_real_nodes(const checkers::Value& results) {
  return !results["run"]["hosts"].is_null() && results["run"]["trace_hash"].is_null();
}

bool ran_in_simulation(const checkers::Value& results) {
  return results["run"].is_map() && !ran_on_real_nodes(results);
}

checkers::Value results_of_real_failure(const fs::path& run) {
  const checkers::Value results = recorded_results(run);
  return ran_on_real_nodes(results) && results["verdict"].string() == "invalid" ? results : checkers::Value();
}

// The folder of a run may come from a stranger.
bool has_links(const fs::path& folder) {
  if (fs::is_symlink(folder)) return true;
  const auto leads_out = [&folder](const fs::directory_entry& entry) {
    return entry.is_symlink() && entry.path() != folder / "plays/store/latest";
  };
  return fs::is_directory(folder) && std::any_of(fs::recursive_directory_iterator(folder), {}, leads_out);
}

// True for a folder that is new or empty, or in which an earlier shrink has put all that is there.
bool may_fill(const fs::path& out) {
  std::error_code ignored;
  if (!fs::exists(out, ignored) || fs::is_empty(out, ignored)) return true;
  const fs::file_time_type marked = fs::last_write_time(out / kShrinkMark, ignored);
  const auto is_ours = [marked](const fs::directory_entry& entry) {
    std::error_code dangling;
    return entry.last_write_time(dangling) <= marked;
  };
  return fs::exists(out / kShrinkMark, ignored) && std::all_of(fs::recursive_directory_iterator(out), {}, is_ours);
}

int shrink_command(const ShrinkFlags& flags) {
  const auto what = run_meant_by(flags.what);
  if (!what) return complain(kBadArguments, what.error());
  const fs::path file = schedule_file(*what);
  TypedFlags typed = flags.code;
  if (!flags.bug.empty()) typed["bug"] = flags.bug;
  auto run_flags = flags_of_replay(file, typed);
  if (!run_flags) return refuse_flags(run_flags.error());
  auto system = system_of(*run_flags);
  if (!system) return complain(kBadArguments, system.error());
  const auto strategy = search_strategy(**system);
  const Millis time = flags.time.value_or(strategy->shrink_time());
  const fs::path run = file.parent_path(), out = flags.out.empty() ? run / "shrunk" : fs::path(flags.out);
  if (flags.out.empty() && has_links(out))
    return complain(kBadArguments, fmt::format("{} contains a symbolic link, so writing there could overwrite other "
                                               "files: choose another folder with --out",
                                               shown(out)));
  const bool is_inside_run = flags.out.empty() && file.filename() == "schedule.txt";
  if (!is_inside_run && !may_fill(out))
    return complain(kBadArguments, fmt::format("{} has files that shrink did not write, and could overwrite: choose a "
                                               "new or empty folder with --out",
                                               shown(out)));
  const checkers::Value results = file.filename() == "schedule.txt" ? results_of_real_failure(run) : checkers::Value();

  Signals signals;
  Terminal terminal(flags.json ? stderr : stdout);
  const auto marking_out = [&out](int exit_code) {
    (void)replace_file(out / kShrinkMark, "");  // fails if nothing was written, and no folder made
    return exit_code;
  };
  (*run_flags)["sim"] = "";
  const auto simulated = settings_of(*run_flags, **system);
  using enum ShrinkFlags::World;
  if (!simulated && flags.world == kSimulated) return refuse_flags(simulated.error());
  const bool worth_trying = strategy->simulates_real_failures() || ran_in_simulation(recorded_results(run));
  if (simulated && (flags.world == kUsual ? worth_trying : flags.world == kSimulated)) {
    if (const auto code = shrink_simulated({flags, *strategy, *simulated, time, out, run, results}, terminal))
      return marking_out(*code);
    terminal.print_line("  this failure does not occur in simulation");
  }
  run_flags->erase("sim");
  const auto real = settings_of(*run_flags, **system);
  if (!real) return refuse_flags(real.error());
  constexpr std::chrono::minutes kRealTime{10};
  return marking_out(
      shrink_real({flags, *strategy, *real, flags.time.value_or(kRealTime), out, run, results}, terminal));
}

}  // namespace

CarryOut add_shrink(CLI::App& app) {
  auto flags = std::make_shared<ShrinkFlags>();
  ShrinkFlags& f = *flags;
  app.footer(R"(Examples
  harness shrink
      Shrink the newest run or fuzz failure. This uses the simulator if the
      violation reproduces there, and real processes otherwise.
  harness shrink failing.txt --failure cart:lost-addition
  harness shrink store/latest --real --runs 5 --time 30m
      Shrink with real processes.

Shrinking removes and simplifies the lines of the schedule for as long as the
same failure occurs. Real runs vary, so each candidate is tried up to --runs
times, and counts as failing if any of those runs fails. The final schedule is
tried --runs times, and the output shows how many of those runs failed.
)");
  add_value(app, "RUN", "", f.what,
            "a results folder of harness run or fuzz, or the schedule.txt in it "
            "(default: the newest in store/)")
      ->check(why_no_name);
  add_value(app, "--failure", "CLASS", f.failure,
            "the failure that the shrunk run must still show, as CHECKER or CHECKER:ANOMALY (default: the run's "
            "first failure)");
  add_value(app, "--bug", "NAME", f.bug, "plant a bug in every node");
  add_duration(app, "--time", f.time,
               "how long to shrink (default 30s; 3m with a target file; 10m with real processes)");
  const auto choose = [&f](ShrinkFlags::World world) { return [&f, world] { f.world = world; }; };
  app.add_flag_callback("--real", choose(ShrinkFlags::World::kReal),
                        "shrink on real processes; by default the faster simulator is used if it shows the failure");
  app.add_flag_callback("--sim", choose(ShrinkFlags::World::kSimulated),
                        "try the simulator first, and use real processes only if the failure does not reproduce there. "
                        "Needed only for a database that was tested without --sim")
      ->excludes("--real");
  add_count(app, "--runs", f.repeats, 1, 100, "how often to try each smaller schedule on real processes");
  add_value(app, "--out", "DIR", f.out,
            "a new or empty folder for the shrunk run (default: shrunk/ next to the schedule)");
  add_json_flag(app, f.json);
  add_code_flags(app, f.code);
  return [flags] { return shrink_command(*flags); };
}

}  // namespace harness
