#include "harness/lab/attempt.h"

#include <fmt/format.h>

#include <algorithm>
#include <fstream>
#include <sstream>

#include "harness/base/duration.h"
#include "harness/base/shell.h"
#include "harness/lab/answers.h"
#include "harness/lab/costs.h"
#include "harness/mend/isolated_part.h"
#include "harness/search/fuzz/repeatable.h"
#include "harness/search/fuzz/shrink.h"
#include "harness/session/run.h"
#include "harness/settings/schedule_file.h"
#include "harness/systems/program/replaced.h"

namespace harness::lab {

namespace fs = std::filesystem;
using Words = std::vector<std::string>;

namespace {

constexpr size_t kQuoted = 2000;  // characters of what a program writes
constexpr int kPracticed = 5;     // one of so many runs

using Millis = std::chrono::milliseconds;

// Mostly less is enough, and then the same program gets the same smallest case every time.
constexpr Millis kMostShrinkTime{12'000};
constexpr Millis kTimeToReport{700};  // between the end of a search and the deadline

Millis time_left(const Trial& trial) {
  const auto left = std::chrono::duration_cast<Millis>(trial.deadline - std::chrono::steady_clock::now());
  return std::max(left - kTimeToReport, Millis(2));
}

Finished run_harness(const Trial& trial, const Words& words) {
  return run_apart([&] { return trial.harness(words); }, trial.deadline);
}

Attempt kept() { return {true, "", "", "", ""}; }
Attempt not_kept(std::string why) { return {false, std::move(why), "", "", ""}; }

Attempt out_of_time(const std::string& progress = "") {
  return not_kept(
      fmt::format("It ran out of time{}. Is the program slow, or does it wait or loop somewhere?", progress));
}

std::string without_last_newline(std::string text) {
  text.erase(text.find_last_not_of('\n') + 1);
  return text;
}

// The harness' last complaint, which may quote the program in several lines; empty if there is none.
std::string last_complaint(const Finished& finished) {
  const std::string errors = without_last_newline(finished.errors), own = "harness: ";
  const size_t at = errors.rfind(own);
  return at == std::string::npos ? "" : errors.substr(at + own.size(), 2 * kQuoted);
}

// Neither kept nor broken: nothing was shown.
Attempt not_shown(const Finished& finished) {
  if (finished.late) return out_of_time();
  if (std::string why = last_complaint(finished); !why.empty()) return not_kept(why);
  const std::string errors = without_last_newline(finished.errors);
  if (!errors.empty()) return not_kept(errors.substr(errors.rfind('\n') + 1, kQuoted));
  return not_kept(fmt::format("nothing was found out: the harness ended with exit code {}", finished.exit_code));
}

std::string runs_of(const Trial& trial, const Step& step) {
  const int share = trial.exercise.kind == "mend" ? 3 * kPracticed : kPracticed;  // its compiler needs time, too
  return std::to_string(trial.practice ? std::max(1, step.runs / share) : step.runs);
}

Words with_flags(Words words, const Step& step, const Words& more) {
  words.insert(words.end(), step.flags.begin(), step.flags.end());
  words.insert(words.end(), more.begin(), more.end());
  return words;
}

void add_story(const Trial& trial, const fs::path& run, Attempt& attempt) {
  const fs::path picture = run / "story.html";
  const Finished story = run_harness(trial, {"story", run, "--html", picture});
  if (story.exit_code != 0) return;
  attempt.story = story.output;
  attempt.picture = text_of(picture);
}

// The flags that put the work into the nodes.
Words nodes_of(const Trial& trial) {
  if (trial.exercise.kind == "mend") return {"--mend", trial.work.program};
  return {"--target", "maelstrom", "--bin", shell_quoted(trial.work.program)};
}

Finished fuzz(const Trial& trial, const Step& step, const Words& more) {
  Words words = nodes_of(trial);
  words.insert(words.begin(), {"fuzz", "--first-only", "--store", trial.store, "--json"});
  return run_harness(trial, with_flags(words, step, more));
}

// Makes the first failure of a search small and tells it, as far as the time allows.
Attempt told(const Trial& trial, const Step& step, const checkers::Value& searched) {
  const checkers::Value& failure = searched["found"].list().front();
  const std::string& seed = failure["first_seed"].string();
  constexpr double kOtherRuns = 6;  // before and after shrinking
  const std::chrono::duration<double> other_runs(kOtherRuns * searched["seconds"].number() /
                                                 static_cast<double>(searched["seeds"].integer() + 1));
  const auto spare = std::chrono::duration_cast<Millis>((time_left(trial) - other_runs) * 0.7);
  const std::string shrink_time = to_flag(std::clamp(spare, Millis(1), kMostShrinkTime));
  const Finished finished =
      fuzz(trial, step, {"--seed", seed, "--runs", "1", "--jobs", "1", "--shrink-time", shrink_time});
  const checkers::Value results = read_json(finished.output);
  const checkers::Value& found = results["found"].list().empty() ? failure : results["found"].list().front();
  Attempt attempt;
  attempt.schedule = found["smallest"]["schedule"].string();
  if (attempt.schedule.empty()) {
    const std::string complaint = last_complaint(finished);  // of a part that has crashed
    const std::string more =
        finished.late
            ? fmt::format("It ran out of time to make this failure small. This does it: {} fuzz {} --seed {} --runs 1",
                          program_name(), command_of(with_flags(nodes_of(trial), step, {})), seed)
            : complaint.substr(0, complaint.find('\n'));
    return not_kept(
        fmt::format("{}: {}, with seed {}.\n{}", found["checker"].string(), found["anomaly"].string(), seed, more));
  }
  fs::path folder = found["folder"].string();
  attempt.why = without_last_newline(text_of(folder / "explanation.txt"));
  attempt.unfinished = found["smallest"]["unfinished"].boolean();
  if (found["checker"].string() == "crashes") return attempt;  // its last words say more than what clients saw
  if (trial.exercise.kind == "mend") {                         // played by itself, the node writes down what it does
    run_harness(trial, {"run", "--sim", "--schedule", folder / "schedule.txt", "--store", trial.store});
    folder = trial.store / "latest";
  }
  add_story(trial, folder, attempt);
  return attempt;
}

// Shrinking is a command of its own, so that the failure is known even if that takes too long.
Attempt search(const Trial& trial, const Step& step, bool first_try = true) {
  const std::string runs = runs_of(trial, step);
  const Finished finished =
      fuzz(trial, step,
           {"--seed", std::to_string(trial.seed), "--runs", runs, "--jobs", std::to_string(trial.jobs), "--time",
            to_flag(time_left(trial)), "--shrink-time", "0s"});
  const checkers::Value results = read_json(finished.output);
  if (const std::string& difference = results["not_repeatable"].string(); !difference.empty()) {
    // On a starved machine a pause of a program's runtime is now and then taken for rest. That must not cost points.
    if (first_try) return search(trial, step, false);
    return not_kept(fmt::format("it does not do the same again: {}. {}.", difference, kHowToRepeat));
  }
  if (!results["found"].list().empty()) return told(trial, step, results);
  if (results.is_map() && results["seeds"].integer() < std::stoll(runs)) {
    return out_of_time(fmt::format(" after {} of {} runs, of which none failed", results["seeds"].integer(), runs));
  }
  return finished.exit_code == 0 && results.is_map() ? kept() : not_shown(finished);
}

// The comment "# tries: …" of a schedule, as a sentence; empty if it has none.
std::string purpose_of(const std::string& schedule) {
  const std::string mark = "# tries: ";
  const size_t at = schedule.find(mark);
  if (at == std::string::npos) return "";
  return fmt::format("\nThis run tries {}.",
                     schedule.substr(at + mark.size(), schedule.find('\n', at) - at - mark.size()));
}

// A few lines seldom give every checker something to judge: only a violation fails them.
Attempt try_given(const Trial& trial, const Step& step, const std::string& schedule) {
  const fs::path file = trial.store / "given.txt", run = trial.store / "latest";
  std::ofstream(file) << schedule;
  Words play = nodes_of(trial);
  play.insert(play.begin(), {"run", "--sim", "--schedule", file, "--store", trial.store, "--json"});
  std::vector<Words> commands{play};
  if (!step.checker.empty()) commands.push_back({"check", run, "--checker", step.checker, "--json"});
  for (const Words& command : commands) {
    const Finished finished = run_harness(trial, command);
    const checkers::Value results = read_json(finished.output);
    if (finished.exit_code >= kBadArguments || results["results"].list().empty()) return not_shown(finished);
    for (const checkers::Value& result : results["results"].list()) {
      if (result["verdict"].string() != "invalid") continue;
      const checkers::List& witnesses = result["witnesses"].list();
      Attempt attempt;
      attempt.why = (witnesses.empty() ? result["summary"] : witnesses.front()["explanation"]).string();
      attempt.schedule = text_of(run / "schedule.txt");
      if (result["checker"].string() == "crashes") return attempt;
      attempt.why += purpose_of(schedule);
      if (command == play) {
        add_story(trial, run, attempt);
      } else {
        attempt.checker = step.checker;
      }
      return attempt;
    }
  }
  return kept();
}

Attempt try_nodes(const Trial& trial, const Step& step) {
  for (const std::string& schedule : step.schedules) {
    if (Attempt given = try_given(trial, step, schedule); !given.kept) return given;
  }
  return search(trial, step);
}

std::string to_sentence(const Cost& cost, const Cost::Count& count, int limit) {
  return count ? fmt::format("{} {}; the limit is {}.", with_commas(*count), cost.unit, with_commas(limit))
               : count.error();
}

// Counts the step's cost, and has `is_enough` judge that. The count goes to the attempt's `cost`.
Attempt count_cost(const Trial& trial, const Step& step,
                   const std::function<bool(const Cost::Count&, mend::Role)>& is_enough) {
  const Cost& cost = *find_cost(step.cost);
  const Finished finished = run_apart(
      [&] {
        const mend::Plug* part = load_isolated_part(trial.work.program).value();  // as build() has found it
        const Cost::Count count = cost.count(part);
        fmt::print("{}", to_sentence(cost, count, step.at_most));
        return is_enough(count, part->role) ? 0 : 1;
      },
      trial.deadline);
  if (finished.exit_code > 1 || finished.output.empty()) return not_shown(finished);
  if (finished.exit_code == 1) return not_kept(fmt::format("{}\n{}", cost.scene, finished.output));
  Attempt attempt = kept();
  attempt.cost = finished.output;
  return attempt;
}

Attempt try_cost(const Trial& trial, const Step& step) {
  return count_cost(trial, step,
                    [&step](const Cost::Count& count, mend::Role) { return count && *count <= step.at_most; });
}

// A program that is one pure function, and the smallest `what` that it gets wrong.
Attempt try_function(const Trial& trial, const Step& step, const Words& command, const std::string& what) {
  const std::string seconds = fmt::format("{:.3f}", std::chrono::duration<double>(time_left(trial)).count());
  const Finished finished = run_harness(
      trial,
      with_flags(command, step, {"--seed", std::to_string(trial.seed), "--pure", "--time-limit", seconds, "--json"}));
  if (finished.exit_code == 0) return kept();
  const checkers::Value results = read_json(finished.output);
  bool late = false;
  for (const checkers::Value& each : results.list()) {
    late = late || each["out_of_time"].boolean();
    if (!each["wrong"].is_string()) continue;
    // What the program itself had to say comes before our own words; a traceback is at its end.
    std::string said = finished.errors.substr(0, finished.errors.rfind("  ✗ "));
    if (said.size() > kQuoted)
      said.erase(0, std::max(said.find('\n', said.size() - kQuoted) + 1, said.size() - kQuoted));
    return {false, said.empty() ? fmt::format("this {} goes wrong", what) : said, "", each["wrong"].string(), ""};
  }
  return late ? out_of_time(fmt::format(", and no {} went wrong until then", what)) : not_shown(finished);
}

Attempt try_merge(const Trial& trial, const Step& step) {
  // A merge that hangs is noticed while there is time left to shrink its history.
  const double timeout = std::clamp(std::chrono::duration<double>(time_left(trial)).count() / 2, 3.0, 10.0);
  return try_function(trial, step,
                      {"fuzz", "reconcile", "--reconciler", shell_quoted(trial.work.program), "--histories",
                       runs_of(trial, step), "--store", trial.store, "--timeout", fmt::format("{:.1f}", timeout)},
                      "history");
}

Attempt try_placement(const Trial& trial, const Step& step) {
  return try_function(
      trial, step,
      {"fuzz", "placement", "--program", shell_quoted(trial.work.program), "--clusters", runs_of(trial, step)},
      "cluster");
}

// The settings of a schedule that a student wrote, without the node that it was found with. Error: a setting that would
// bring another program into the run, or reach outside of it.
tl::expected<std::string, std::string> settings_in(const std::string& header) {
  Words settings;
  for (const std::string& word : words_of(header)) {
    const std::string name = word.substr(0, word.find('='));
    if (name == "bug" || word == "target=dynamo") continue;
    for (const char* foreign : {"target", "bin", "mend", "upgrade-from", "trace", "dashboard", "keep-running"}) {
      if (name == foreign) return tl::unexpected(word);
    }
    settings.push_back(word);
  }
  const auto is_seed = [](const std::string& word) { return word.starts_with("seed="); };
  if (std::none_of(settings.begin(), settings.end(), is_seed)) settings.emplace_back("seed=1");  // or one is drawn
  return command_of(settings);
}

// A schedule that the student's strange node fails, and the right one passes.
Attempt try_schedule(const Trial& trial, size_t number) {
  constexpr size_t kMostLines = 6;
  const std::string file = fmt::format("strange-{}.txt", number);
  std::error_code ignored;
  if (!fs::exists(file, ignored)) return not_kept(file + " is not there yet");
  auto schedule = read_schedule(file);
  if (!schedule) return not_kept(schedule.error());
  if (lines_of(*schedule) > kMostLines) {
    return not_kept(fmt::format("{} has {} lines, and {} are enough", file, lines_of(*schedule), kMostLines));
  }
  const auto settings = settings_in(schedule->header);
  if (!settings) return not_kept(fmt::format("{}: {} is no setting for this exercise", file, settings.error()));
  schedule->header = *settings;
  const fs::path played = trial.store / file;
  std::ofstream(played) << nemesis::to_text(*schedule);
  Words play{"run", "--sim", "--schedule", played, "--store", trial.store, "--json"};
  const Finished right = run_harness(trial, play);
  if (right.exit_code >= kBadArguments) return not_shown(right);
  if (right.exit_code == 1) return not_kept("the right node fails it, too: it shows no bug");
  play.insert(play.end(), {"--bug", fmt::format("strange:{}:{}", trial.work.student, number)});
  const Finished strange = run_harness(trial, play);
  if (strange.exit_code >= kBadArguments) return not_shown(strange);
  return strange.exit_code == 1 ? kept() : not_kept("your strange node keeps every promise in this run");
}

// Who packs a folder may lose the right to execute; and after an editor of Windows, Linux finds no interpreter.
void make_runnable(const fs::path& program) {
  std::error_code ignored;
  fs::permissions(program, fs::perms::owner_exec | fs::perms::owner_write, fs::perm_options::add, ignored);
  const std::string text = text_of(program);
  const bool whole = fs::file_size(program, ignored) <= kMostText;
  if (whole && text.starts_with("#!")) std::ofstream(program) << replaced(text, "\r\n", "\n");
}

// With another role, the node's own part would do the work of the exercise.
std::string check_part(const Exercise& exercise, const Work& work) {
  if (work.program.empty()) return fmt::format("{} names no program", Work::kFile);
  const auto part = load_isolated_part(work.program);
  if (!part) return part.error();
  const std::string& role = kRoles.at(static_cast<size_t>((*part)->role));
  if (exercise.role.empty() || role == exercise.role) return "";
  return fmt::format("its kPlug names Role::{}, and this exercise is about Role::{}", role, exercise.role);
}

bool mentions_refusal(const std::string& text) {
  const auto is_in_text = [&text](const char* words) { return text.find(words) != std::string::npos; };
  constexpr const char* kRefusals[] = {"ermission denied", "ead-only file system", "peration not permitted",
                                       "unction not implemented"};
  return std::any_of(std::begin(kRefusals), std::end(kRefusals), is_in_text);
}

Attempt try_step(const Trial& trial, const Step& step) {
  const std::string& kind = trial.exercise.kind;
  if (kind == "answers") return check_answer(trial, step);
  if (kind == "schedules") return try_schedule(trial, static_cast<size_t>(&step - trial.exercise.steps.data()) + 1);
  if (kind == "merge") return try_merge(trial, step);
  if (kind == "placement") return try_placement(trial, step);
  return step.cost.empty() ? try_nodes(trial, step) : try_cost(trial, step);
}

}  // namespace

Attempt attempt(const Trial& trial, const Step& step) {
  Attempt result = try_step(trial, step);
  if (mentions_refusal(result.why)) {
    result.why +=
        "\nIn the lab a program writes no files, opens no sockets and sees no other process: it has its "
        "memory, and messages.";
  }
  return result;
}

std::string build(const Exercise& exercise, const Work& work) {
  if (!work.program.empty()) make_runnable(work.program);
  if (std::string problem = work.build.empty() ? "" : run_in_shell(work.build); !problem.empty()) return problem;
  return exercise.kind == "mend" ? check_part(exercise, work) : "";
}

Attempt check_effect(const Trial& trial) {
  const std::vector<Step>& steps = trial.exercise.steps;
  const auto step = std::find_if(steps.begin(), steps.end(), [](const Step& each) { return !each.cost.empty(); });
  if (step == steps.end()) return kept();
  const Cost& cost = *find_cost(step->cost);
  Attempt attempt = count_cost(trial, *step, [&](const Cost::Count& count, mend::Role role) {
    if (count && *count <= step->at_most) return true;
    const mend::Plug empty{role, mend::make<mend::Part>};
    const Cost::Count idle = cost.count(&empty);
    return count && idle ? *count <= (*idle + step->at_most) / 2 : count != idle;
  });
  if (attempt.why.starts_with(cost.scene)) {
    attempt.why +=
        "\nAn empty part does about as much. A part that does nothing breaks no promise, and gets no points.";
  }
  return attempt;
}

}  // namespace harness::lab
