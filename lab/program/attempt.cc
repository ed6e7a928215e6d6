#include "lab/program/attempt.h"

#include <fmt/format.h>

#include <algorithm>
#include <fstream>

#include "checkers/common/looks.h"
#include "checkers/formats/syntax/json.h"
#include "checkers/verdict.h"
#include "harness/base/duration.h"
#include "harness/base/shell.h"
#include "harness/dynamo/plugin/isolated_part.h"
#include "harness/report/story/story.h"
#include "harness/report/story/subject.h"
#include "harness/report/terminal.h"
#include "harness/search/fuzz/play.h"
#include "harness/search/fuzz/repeatable.h"
#include "harness/search/shrink/shrink.h"
#include "harness/session/run.h"
#include "harness/settings/schedule_file.h"
#include "harness/simulation/maelstrom/preloaded_clocks.h"
#include "harness/systems/program/replaced.h"
#include "harness/virtual_time/supervisor.h"
#include "lab/program/answers.h"
#include "lab/program/costs.h"
#include "lab/program/failure_page.h"
#include "lab/program/function_stories.h"
#include "lab/program/run_stories.h"
#include "lab/program/schedules.h"
#include "lab/program/screen.h"
#include "lab/program/turn_stories.h"

namespace harness::lab {

namespace fs = std::filesystem;
using Words = std::vector<std::string>;

namespace {

constexpr size_t kQuoted = 2000;     // how many characters of a program's output are quoted
constexpr int kPracticeDivisor = 5;  // practice mode does only a fifth of the runs

using End = ChildResult::End;
using checkers::Verdict;
using Millis = std::chrono::milliseconds;

// The time limit for shrinking a failing schedule. It is long enough for most schedules. That matters because the
// result is not reproducible if shrinking is cut short.
constexpr Millis kMostShrinkTime{12'000};
constexpr Millis kTimeToReport{700};  // reserved before the deadline, for reporting the result

Millis time_left(const StepContext& context) {
  const auto left = std::chrono::duration_cast<Millis>(context.deadline - std::chrono::steady_clock::now());
  return std::max(left - kTimeToReport, Millis(2));
}

bool has_verdict(const ChildResult& finished, Verdict verdict) {
  return finished.end == End::kVerdict && finished.verdict == verdict;
}

Attempt out_of_time(const std::string& progress = "") {
  return undecided(fmt::format("It ran out of time{}. The machine may be busy, or the program slow.", progress));
}

std::string without_last_newline(std::string text) {
  text.erase(text.find_last_not_of('\n') + 1);
  return text;
}

// The harness' last error message, or "". It may have several lines, because it may quote the program.
std::string last_complaint(const ChildResult& finished) {
  const std::string errors = without_last_newline(finished.errors), own = "harness: ";
  const size_t at = errors.rfind(own);
  return at == std::string::npos ? "" : errors.substr(at + own.size(), 2 * kQuoted);
}

std::string runs_of(const StepContext& context, const Step& step) {
  if (context.practice && step.check_runs > 0) return std::to_string(step.check_runs);
  // In practice mode, plug-in exercises get even fewer runs, because compiling the plug-in takes much of the time.
  const int share = context.exercise.kind == "plugin" ? 3 * kPracticeDivisor : kPracticeDivisor;
  return std::to_string(context.practice ? std::max(1, step.runs / share) : step.runs);
}

Words with_flags(Words words, const Step& step, const Words& more) {
  words.insert(words.end(), step.flags.begin(), step.flags.end());
  words.insert(words.end(), more.begin(), more.end());
  return words;
}

// Returns the flags that make the cluster's nodes run the student's program or plug-in.
Words nodes_of(const StepContext& context) {
  if (context.exercise.kind == "plugin") return {"--plugin", context.work.program};
  Words words{"--target", "maelstrom", "--bin", shell_quoted(context.work.program)};
  if (!context.exercise.invariants.empty()) words.insert(words.end(), {"--invariants", context.exercise.invariants});
  return words;
}

ChildResult run_given(const StepContext& context, const Words& flags) {
  std::error_code ignored;
  fs::remove(context.store / "latest", ignored);  // so that it never names an earlier run
  Words words = nodes_of(context);
  words.insert(words.begin(), {"run", "--sim", "--store", context.store, "--json"});
  words.insert(words.end(), flags.begin(), flags.end());
  constexpr size_t kMaxResults = size_t{64} << 20;  // they have figures for each second, and a run may last a week
  return run_with_limits([&] { return context.harness(words); }, context.deadline, kMaxResults);
}

// A search keeps no run of a program that it cannot use, so the lesson needs runs of its own. Returns the folder.
fs::path run_once(const StepContext& context, const Step& step) {
  run_given(context, with_flags({"--seed", std::to_string(context.seed)}, step, {}));
  std::error_code ignored;
  return fs::canonical(context.store / "latest", ignored);
}

ChildResult fuzz(const StepContext& context, const Step& step, const Words& more) {
  Words words = nodes_of(context);
  words.insert(words.begin(), {"fuzz", "--first-only", "--store", context.store, "--json"});
  return run_harness(context, with_flags(words, step, more));
}

// Shrinks and explains the first failure of a search, as far as the time allows.
Attempt shrink_and_explain(const StepContext& context, const Step& step, const checkers::Value& searched) {
  const checkers::Value& failure = searched["found"].list().front();
  const std::string& seed = failure["first_seed"].string();
  constexpr double kOtherRuns = 6;  // how many runs `harness fuzz` makes before and after shrinking
  const std::chrono::duration<double> other_runs(kOtherRuns * searched["seconds"].number() /
                                                 static_cast<double>(searched["seeds"].integer() + 1));
  const auto spare = std::chrono::duration_cast<Millis>((time_left(context) - other_runs) * 0.7);
  const std::string shrink_time = to_flag(std::clamp(spare, Millis(1), kMostShrinkTime));
  const ChildResult finished =
      fuzz(context, step, {"--seed", seed, "--runs", "1", "--jobs", "1", "--shrink-time", shrink_time});
  const checkers::Value& results = finished.results;
  const checkers::Value& found = results["found"].list().empty() ? failure : results["found"].list().front();
  Attempt attempt;
  attempt.schedule = found["smallest"]["schedule"].string();
  if (attempt.schedule.empty()) {
    const std::string complaint = last_complaint(finished);  // for example, that the student's plug-in crashed
    const std::string more =
        finished.end == End::kOutOfTime
            ? fmt::format(
                  "There was no time left to shrink this failure. To shrink it, run: {} fuzz {} --seed {} --runs 1",
                  program_name(), command_of(with_flags(nodes_of(context), step, {})), seed)
            : complaint.substr(0, complaint.find('\n'));
    return not_kept(
        fmt::format("{}: {}, with seed {}.\n{}", found["checker"].string(), found["anomaly"].string(), seed, more));
  }
  const fs::path folder = found["folder"].string();
  attempt.why = without_last_newline(text_of(folder / "explanation.txt"));
  attempt.unfinished = found["smallest"]["unfinished"].boolean();
  explain_violation(context, folder, found["checker"].string(), attempt);
  return attempt;
}

// Searches for a failure without shrinking it. A separate command shrinks it afterwards, so that the failure is known
// even if shrinking takes too long.
Attempt search(const StepContext& context, const Step& step, bool first_try = true) {
  const std::string runs = runs_of(context, step);
  const ChildResult finished =
      fuzz(context, step,
           {"--seed", std::to_string(context.seed), "--runs", runs, "--jobs", std::to_string(context.jobs), "--time",
            to_flag(time_left(context)), "--shrink-time", "0s"});
  const checkers::Value& results = finished.results;
  if (const std::string& difference = results["not_repeatable"].string(); !difference.empty()) {
    // On an overloaded machine, a stalled program can be mistaken for an idle one, which makes the run look
    // nondeterministic. That must not cost points, so the search is tried once more.
    if (first_try) return search(context, step, false);
    Attempt attempt = not_kept(fmt::format("The program is not deterministic: {}. {}.", difference, kHowToRepeat));
    const fs::path first = run_once(context, step), second = run_once(context, step);
    add_own_story(
        context, [&] { return tell_difference(first, second); }, attempt);
    return attempt;
  }
  if (!results["found"].list().empty()) return shrink_and_explain(context, step, results);
  if (results["why_aborted"].is_string()) return not_kept(results["why_aborted"].string().substr(0, 2 * kQuoted));
  if (results.is_map() && results["seeds"].integer() < std::stoll(runs)) {
    return out_of_time(fmt::format(" after {} of {} runs, of which none failed", results["seeds"].integer(), runs));
  }
  // A few runs may not give every checker evidence, above all if they strike each new leader. The step's scenarios have
  // given some by now, and for practice its schedules are enough.
  const bool has_evidence =
      !step.scenarios.empty() || (context.practice && step.check_runs > 0 && !step.schedules.empty());
  const bool passed =
      has_verdict(finished, Verdict::kValid) || (has_evidence && has_verdict(finished, Verdict::kUnknown));
  if (passed && results.is_map()) return kept();
  Attempt attempt = without_verdict(finished);
  if (finished.end == End::kFailed) explain_failed_start(context, run_once(context, step), attempt);
  return attempt;
}

// Turns a schedule's comment "# tries: X" into the sentence "This run tests X." Returns "" if there is no such comment.
std::string purpose_of(const std::string& schedule) {
  const std::string mark = "# tries: ";
  const size_t at = schedule.find(mark);
  if (at == std::string::npos) return "";
  return fmt::format("This run tests {}.",
                     schedule.substr(at + mark.size(), schedule.find('\n', at) - at - mark.size()));
}

checkers::Value result_of_checker(const ChildResult& finished, std::string_view checker) {
  for (const checkers::Value& result : finished.results["results"].list()) {
    if (result["checker"].string() == checker) return result;
  }
  return {};
}

std::string note_on_invariants(const ChildResult& finished) {
  const checkers::Value assertions = result_of_checker(finished, "assertions");
  std::string lines;
  for (const auto& [name, why] : assertions["details"]["unchecked"].map())
    lines += fmt::format("\n  {}: {}", name, why.string());
  if (lines.empty()) return "";
  return "These invariants were not checked. That costs no points, but they would show a bug before any client sees "
         "it:" +
         lines;
}

// For a failure that only the lab sees, and no command of the harness by itself.
std::string check_again(const StepContext& context, const Step& step) {
  return fmt::format("{} lab check --step {}", program_name(), &step - context.exercise.steps.data() + 1);
}

// Whether the run has set a wall clock wrong, although a node reads the real one. A drift always reaches the service
// `clock`.
bool has_futile_skew(const fs::path& run) {
  if (vtime::why_unavailable().empty()) return false;
  const auto schedule = read_schedule(run);
  const auto skews = [](const nemesis::FaultEvent& fault) { return fault.clock_skew != Millis(0); };
  if (!schedule || std::ranges::none_of(schedule->faults, skews)) return false;
  return std::ranges::any_of(history_in(run).events, [](const checkers::Event& event) {
    return event.f == checkers::kMessagesRecord && event.value[maelstrom::kRealClocksField].boolean();
  });
}

// Grades the latest run, which had a schedule or scenario of the exercise. An unknown verdict passes, because such a
// short run seldom gives every checker enough evidence.
Attempt grade_given(const StepContext& context, const Step& step, const ChildResult& finished,
                    const std::string& purpose, const std::string& extra_checker = "") {
  const checkers::List& all = finished.results["results"].list();
  const fs::path run = context.store / "latest";
  if (finished.end != End::kVerdict || all.empty()) {
    Attempt attempt = without_verdict(finished);
    if (finished.end == End::kFailed) explain_failed_start(context, run, attempt);
    return attempt;
  }
  std::vector<checkers::Value> failed(all.begin(), all.end());
  std::erase_if(failed, [](const checkers::Value& each) { return each["verdict"].string() != "invalid"; });
  // A crash explains whatever else went wrong, and an invariant is nearer to the cause than a client.
  for (const char* first : {"assertions", "crashes"})
    std::ranges::stable_partition(failed,
                                  [first](const checkers::Value& each) { return each["checker"].string() == first; });
  // Without a search, nothing else would notice a node that breaks no rule because it does nothing.
  const bool is_silent = step.runs == 0 && result_of_checker(finished, "recovery")["verdict"].string() == "unknown";
  if (failed.empty() && !is_silent) {
    if (has_futile_skew(run)) {
      Attempt attempt = undecided(
          fmt::format("This step sets clocks wrong, but this program can still read the true time, because {}. Without "
                      "tracing, wrong clocks "
                      "do not reach programs in Go, or those that are linked statically. Check it on another machine.",
                      vtime::why_unavailable()));
      attempt.purpose = purpose;
      attempt.schedule = text_of(run / "schedule.txt");
      return attempt;
    }
    Attempt attempt = kept();
    attempt.note = note_on_invariants(finished);
    return attempt;
  }
  Attempt attempt = not_kept("When all faults were over, no node answered a request successfully.");
  attempt.schedule = text_of(run / "schedule.txt");
  attempt.purpose = purpose;
  attempt.checker = extra_checker;
  if (failed.empty()) {
    explain_with_story(context, run, first_key_of(run), attempt);
    add_prints(context, run, attempt);
    attempt.again = check_again(context, step);
    return attempt;
  }
  const checkers::Value& result = failed.front();
  const checkers::List& witnesses = result["witnesses"].list();
  attempt.why = (witnesses.empty() ? result["summary"] : witnesses.front()["explanation"]).string();
  if (result["checker"].string() == "crashes") attempt.purpose.clear();
  explain_violation(context, run, result["checker"].string(), attempt);
  return attempt;
}

Attempt try_given(const StepContext& context, const Step& step, const std::string& schedule) {
  const fs::path file = context.store / "given.txt";
  std::ofstream(file) << schedule;
  Attempt attempt = grade_given(context, step, run_given(context, {"--schedule", file}), purpose_of(schedule));
  if (!attempt.kept || step.checker.empty()) return attempt;
  const ChildResult checked =
      run_harness(context, {"check", context.store / "latest", "--checker", step.checker, "--json"});
  checkers::Value results = recorded_results(context.store / "latest");  // the story is told from these
  results.set("results", checked.results["results"]);
  std::ofstream(context.store / "latest/results.json") << checkers::to_json(results);
  return grade_given(context, step, checked, purpose_of(schedule), step.checker);
}

// Only a run in which the scenario has happened counts. Otherwise the next seed gives other timings and other choices.
Attempt try_scenario(const StepContext& context, const Step& step, const StepScenario& scenario) {
  constexpr int kMaxMissesInARow = 6;
  const std::string purpose = fmt::format("This run tests {}.", scenario.tries);
  int needed = context.practice ? 1 : scenario.seeds, misses = 0;
  for (uint64_t seed = context.seed;; ++seed) {
    Words flags = scenario.flags;
    flags.insert(flags.end(), {"--seed", std::to_string(seed)});
    const ChildResult finished = run_given(context, flags);
    Attempt attempt = grade_given(context, step, finished, purpose);
    const checkers::Value missed = result_of_checker(finished, "assertions")["details"]["missed"];
    misses = missed.is_null() ? 0 : misses + 1;
    if (attempt.kept && misses == kMaxMissesInARow) {
      attempt = undecided(
          fmt::format("The scenario did not happen in {} tries. In the last one: {}", misses, missed.string()));
      attempt.purpose = purpose;
      attempt.schedule = text_of(context.store / "latest/schedule.txt");
    }
    if (attempt.again.empty()) attempt.again = finished.results["run"]["command"].string() + kOutsideWorkFolder;
    if (!attempt.kept || (misses == 0 && --needed == 0)) return attempt;
  }
}

// An undecided part does not end the step, because a later one may still find the mistake.
Attempt try_nodes(const StepContext& context, const Step& step) {
  std::vector<std::function<Attempt()>> parts;
  for (const std::string& schedule : step.schedules)
    parts.emplace_back([&] { return try_given(context, step, schedule); });
  for (const StepScenario& scenario : step.scenarios)
    parts.emplace_back([&] { return try_scenario(context, step, scenario); });
  if (step.runs > 0) parts.emplace_back([&] { return search(context, step); });
  Attempt result = kept();
  for (const auto& part : parts) {
    Attempt attempt = part();
    if (!attempt.kept && !attempt.undecided) return attempt;
    if (result.kept && (attempt.undecided || !attempt.note.empty())) result = std::move(attempt);
    if (result.undecided && time_left(context) < kTimeToReport) break;
  }
  return result;
}

// Measures the plug-in's cost (costs.h), such as time or bytes, for this step. The step passes if `is_enough` accepts
// the measurement, which is then stored in Attempt::cost.
Attempt count_cost(const StepContext& context, const Step& step,
                   const std::function<bool(const Cost::Count&, plugin::Role)>& is_enough,
                   std::string_view if_not = "") {
  constexpr size_t kMaxStoryLines = 50;  // in a grade
  const Cost& cost = *find_cost(step.cost);
  Attempt attempt;
  attempt.purpose = cost.scene;
  const size_t room = context.practice
                          ? static_cast<size_t>(std::max(1, room_for_story(attempt, context.lines_taken) - 1))
                          : kMaxStoryLines;
  const ChildResult finished = run_with_limits(
      [&] {
        const plugin::Plug* part =
            load_isolated_part(context.work.program).value();  // build() has checked that it loads
        Story story;
        const Cost::Count count = cost.count(part, story);
        const std::string figure =
            count ? fmt::format("{} {}; the limit is {}.", with_commas(*count), cost.unit, with_commas(step.at_most))
                  : "";
        story.sentence = count ? fmt::format("{}: {}", cost.excess, figure) : count.error();
        if (!if_not.empty()) story.circumstances.emplace_back(if_not);
        fmt::print("{}", checkers::to_json(checkers::Map{
                             {"figure", figure}, {"story", to_text(story, room)}, {"exhibits", to_value(story)}}));
        return checkers::exit_code(is_enough(count, part->role) ? Verdict::kValid : Verdict::kInvalid);
      },
      context.deadline);
  if (finished.end != End::kVerdict || finished.results.is_null()) return without_verdict(finished);
  if (finished.verdict == Verdict::kValid) {
    attempt = kept();
    attempt.cost = finished.results["figure"].string();
    return attempt;
  }
  attempt.exhibits = finished.results["exhibits"];
  attempt.exhibits.set("prints", prints_in_text(finished.errors));
  attempt.why = attempt.exhibits["sentence"].string();
  attempt.story = finished.results["story"].string();
  return attempt;
}

Attempt try_cost(const StepContext& context, const Step& step) {
  return count_cost(context, step,
                    [&step](const Cost::Count& count, plugin::Role) { return count && *count <= step.at_most; });
}

// Tests a student's program that implements a pure function, such as a merge. `what` is the name that messages to the
// student use for one test case: "history" or "cluster". `explain` gets the result that has a failure.
Attempt try_function(const StepContext& context, const Step& step, Words command, const Words& only_here,
                     const std::string& what, const std::function<Attempt(const checkers::Value&)>& explain) {
  command = with_flags(command, step, {"--seed", std::to_string(context.seed), "--pure"});
  const std::string again = fmt::format("{} {}", program_name(), command_of(command));
  const std::string seconds = fmt::format("{:.3f}", std::chrono::duration<double>(time_left(context)).count());
  command.insert(command.end(), {"--time-limit", seconds, "--json"});
  command.insert(command.end(), only_here.begin(), only_here.end());
  const ChildResult finished = run_harness(context, command);
  if (has_verdict(finished, Verdict::kValid)) return kept();
  bool late = false;
  for (const checkers::Value& each : finished.results.list()) {
    late = late || each["out_of_time"].boolean();
    if (!each["wrong"].is_string()) continue;
    Attempt attempt = explain(each);
    attempt.again = again;
    // Extracts the program's own standard error, which precedes the harness's report. If it is long, only its end is
    // quoted, because a traceback would be there.
    std::string said = finished.errors.substr(0, finished.errors.rfind("  ✗ "));
    if (attempt.exhibits["prints"].is_null()) attempt.exhibits.set("prints", prints_in_text(said));
    if (said.size() > kQuoted)
      said.erase(0, std::max(said.find('\n', said.size() - kQuoted) + 1, said.size() - kQuoted));
    if (!said.empty()) attempt.why = said;
    return attempt;
  }
  return late ? out_of_time(fmt::format(", and no {} had failed until then", what)) : without_verdict(finished);
}

Attempt try_merge(const StepContext& context, const Step& step) {
  const std::string program = shell_quoted(context.work.program);
  const auto explain = [&](const checkers::Value& result) {
    Attempt attempt = explain_merge(result);
    if (!context.practice) return attempt;
    // The search has printed the lines of hundreds of histories. A replay prints those of the one that is shown.
    const ChildResult replay = run_harness(
        context,
        {"fuzz", "reconcile", "--replay", result["failure"]["file"].string(), "--reconciler", program, "--pure"});
    attempt.exhibits.set("prints", prints_in_text(replay.errors));
    return attempt;
  };
  Attempt attempt = try_function(
      context, step, {"fuzz", "reconcile", "--reconciler", program, "--runs", runs_of(context, step), "--first-only"},
      {"--store", context.store}, "history", explain);
  if (!attempt.again.empty()) attempt.again += kOutsideWorkFolder;
  return attempt;
}

Attempt try_placement(const StepContext& context, const Step& step) {
  const auto explain = [&](const checkers::Value& result) {
    Attempt attempt = explain_placement(result);
    const auto tell = [&] { return tell_unanswered_key(context.work.program, result, context.seed); };
    if (context.practice && add_own_story(context, tell, attempt)) attempt.why = attempt.exhibits["sentence"].string();
    return attempt;
  };
  return try_function(
      context, step,
      {"fuzz", "placement", "--program", shell_quoted(context.work.program), "--runs", runs_of(context, step)}, {},
      "cluster", explain);
}

// Restores a script's execute bit, which archiving may drop, and repairs what breaks its "#!" line: Windows line ends,
// a byte order mark, and anything above it, such as a comment with the student's name.
void make_runnable(const fs::path& program) {
  std::error_code ignored;
  fs::permissions(program, fs::perms::owner_exec | fs::perms::owner_write, fs::perm_options::add, ignored);
  constexpr std::string_view kByteOrderMark = "\xEF\xBB\xBF";
  std::string text = replaced(text_of(program), "\r\n", "\n");
  if (text.starts_with(kByteOrderMark)) text.erase(0, kByteOrderMark.size());
  const size_t begin = ("\n" + text).find("\n#!");
  if (fs::file_size(program, ignored) > kMostText || begin == std::string::npos || text.find('\0') < begin) return;
  const size_t end = std::min(text.find('\n', begin), text.size() - 1) + 1;
  std::ofstream(program) << text.substr(begin, end - begin) << text.substr(0, begin) << text.substr(end);
}

// Checks that the student's plug-in loads, and that its role (the node component that it replaces) is the one that the
// exercise asks for. Otherwise the exercise would test the node's built-in component instead of the student's.
std::string check_part(const Exercise& exercise, const Work& work) {
  if (work.program.empty()) return fmt::format("{} does not name a program", Work::kFile);
  const auto part = load_isolated_part(work.program);
  if (!part) return part.error();
  const std::string& role = kRoles.at(static_cast<size_t>((*part)->role));
  if (exercise.role.empty() || role == exercise.role) return "";
  return fmt::format("its kPlug names Role::{}, but this exercise needs Role::{}", role, exercise.role);
}

bool mentions_refusal(const std::string& text) {
  const auto is_in_text = [&text](const char* words) { return text.find(words) != std::string::npos; };
  constexpr const char* kRefusals[] = {"ermission denied", "ead-only file system", "peration not permitted",
                                       "unction not implemented"};
  return std::any_of(std::begin(kRefusals), std::end(kRefusals), is_in_text);
}

Attempt try_step(const StepContext& context, const Step& step) {
  const std::string& kind = context.exercise.kind;
  if (kind == "answers") return check_answer(context, step);
  if (kind == "schedules") return try_schedule(context, static_cast<size_t>(&step - context.exercise.steps.data()) + 1);
  if (kind == "merge") return try_merge(context, step);
  if (kind == "placement") return try_placement(context, step);
  return step.cost.empty() ? try_nodes(context, step) : try_cost(context, step);
}

Attempt with_page(const StepContext& context, const Step& step, Attempt attempt) {
  const bool has_failed = !attempt.kept && (!attempt.undecided || !attempt.schedule.empty());
  if (has_failed && context.practice) attempt.picture = failure_page(step, attempt);
  if (has_failed && attempt.again.empty() && attempt.schedule.empty()) attempt.again = check_again(context, step);
  return attempt;
}

}  // namespace

ChildResult run_harness(const StepContext& context, const Words& words) {
  return run_with_limits([&] { return context.harness(words); }, context.deadline);
}

Attempt without_verdict(const ChildResult& finished) {
  if (finished.end == End::kOutOfTime) return out_of_time();
  if (has_verdict(finished, Verdict::kUnknown))
    return undecided(without_last_newline(
        "The runs were inconclusive: they neither confirmed nor refuted this guarantee.\n" + last_complaint(finished)));
  if (std::string why = last_complaint(finished); !why.empty()) return not_kept(why);
  const std::string errors = without_last_newline(finished.errors);
  if (!errors.empty()) return not_kept(errors.substr(errors.rfind('\n') + 1, kQuoted));
  return not_kept(fmt::format("there is no result: the harness exited with code {}", finished.exit_code));
}

Attempt attempt(const StepContext& context, const Step& step) {
  Attempt result = try_step(context, step);
  if (!result.undecided && mentions_refusal(result.why)) {
    result.why +=
        "\nIn the lab, a program cannot write files, open sockets or see other processes. It can use only its memory "
        "and messages.";
  }
  return with_page(context, step, std::move(result));
}

std::string build(const Exercise& exercise, const Work& work) {
  if (!work.program.empty()) make_runnable(work.program);
  if (std::string problem = work.build.empty() ? "" : run_in_shell(work.build); !problem.empty()) return problem;
  return exercise.kind == "plugin" ? check_part(exercise, work) : "";
}

Attempt check_effect(const StepContext& context) {
  const std::vector<Step>& steps = context.exercise.steps;
  const auto step = std::find_if(steps.begin(), steps.end(), [](const Step& each) { return !each.cost.empty(); });
  if (step == steps.end()) return kept();
  const Cost& cost = *find_cost(step->cost);
  const auto does_something = [&](const Cost::Count& count, plugin::Role role) {
    if (count && *count <= step->at_most) return true;
    const plugin::Plug empty{role, plugin::make<plugin::Part>};
    Story unused;
    const Cost::Count idle = cost.count(&empty, unused);
    return count && idle ? *count <= (*idle + step->at_most) / 2 : count != idle;
  };
  const std::string_view advice =
      "An empty implementation does about as well. Doing nothing violates no guarantee, but earns no points.";
  return with_page(context, *step, count_cost(context, *step, does_something, advice));
}

}  // namespace harness::lab
