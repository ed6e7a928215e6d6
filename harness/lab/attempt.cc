#include "harness/lab/attempt.h"

#include <fmt/format.h>

#include <algorithm>
#include <fstream>
#include <sstream>

#include "harness/fuzz/repeatable.h"
#include "harness/fuzz/shrink.h"
#include "harness/lab/answers.h"
#include "harness/lab/costs.h"
#include "harness/lab/run_apart.h"
#include "harness/run/duration.h"
#include "harness/run/run.h"
#include "harness/run/schedule_file.h"
#include "harness/run/shell.h"
#include "harness/systems/program/replaced.h"
#include "node/runtime/mended_library.h"

namespace harness::lab {

namespace fs = std::filesystem;
using Words = std::vector<std::string>;

namespace {

constexpr size_t kQuoted = 2000;  // characters of what a program writes
constexpr int kPracticed = 5;     // one of so many runs

// Mostly less is enough, and then the same program gets the same smallest case every time. A check takes 20 s at most,
// of which this step's search and the story need some.
std::string shrink_time(const Trial& trial) {
  using std::chrono::seconds;
  const auto left = seconds(13) - std::chrono::duration_cast<seconds>(std::chrono::steady_clock::now() - trial.began);
  return to_flag(trial.practice ? std::clamp(left, seconds(2), seconds(12)) : seconds(12));
}

std::string without_last_newline(std::string text) {
  text.erase(text.find_last_not_of('\n') + 1);
  return text;
}

// Neither kept nor broken: nothing was shown. Why not, the harness says at last, and may quote the program in several
// lines.
Attempt not_shown(const Finished& finished) {
  std::string why = without_last_newline(finished.errors);
  const std::string own = "harness: ";
  const size_t at = ("\n" + why).rfind("\n" + own);
  why.erase(0, at != std::string::npos ? at + own.size() : why.rfind('\n') + 1);
  if (why.empty()) why = fmt::format("nothing was found out: the harness ended with exit code {}", finished.exit_code);
  return {false, why, "", "", ""};
}

std::string runs_of(const Trial& trial, const Step& step) {
  const std::string& kind = trial.exercise.kind;
  const bool few = trial.practice && kind != "merge" && kind != "placement";  // these take a moment
  return std::to_string(few ? std::max(1, step.runs / kPracticed) : step.runs);
}

Words with_flags(Words words, const Step& step, const Words& more) {
  words.insert(words.end(), step.flags.begin(), step.flags.end());
  words.insert(words.end(), more.begin(), more.end());
  return words;
}

void add_story(const Trial& trial, const std::string& run, Attempt& attempt) {
  const fs::path picture = fs::path(run) / "story.html";
  const Finished story = run_apart([&] { return trial.harness({"story", run, "--html", picture.string()}); });
  if (story.exit_code == 0) attempt.story = story.output;
  attempt.picture = text_of(picture);
}

// What `harness fuzz` found first, made small and told.
Attempt told(const Trial& trial, const checkers::Value& found) {
  std::string folder = found["folder"].string();
  Attempt attempt;
  attempt.why = without_last_newline(text_of(fs::path(folder) / "explanation.txt"));
  if (attempt.why.empty()) attempt.why = fmt::format("{}: {}", found["checker"].string(), found["anomaly"].string());
  attempt.schedule = found["smallest"]["schedule"].string();
  if (attempt.schedule.empty()) return attempt;
  attempt.unfinished = found["smallest"]["unfinished"].boolean();
  if (found["checker"].string() == "crashes") return attempt;  // its last words say more than what clients saw
  if (trial.exercise.kind == "mend") {                         // played by itself, the node writes down what it does
    const std::string schedule = (fs::path(folder) / "schedule.txt").string();
    run_apart([&] { return trial.harness({"run", "--sim", "--schedule", schedule, "--store", "../told"}); });
    folder = "../told/latest";
  }
  add_story(trial, folder, attempt);
  return attempt;
}

Attempt search(const Trial& trial, const Step& step, const Words& command) {
  const Words words = with_flags(
      command, step,
      {"--runs", runs_of(trial, step), "--seed", std::to_string(trial.seed), "--jobs", std::to_string(trial.jobs),
       "--first-only", "--shrink-time", shrink_time(trial), "--store", "../store", "--json"});
  const Finished finished = run_apart([&] { return trial.harness(words); });
  const checkers::Value results = read_json(finished.output);
  const std::string& difference = results["not_repeatable"].string();
  if (!difference.empty())
    return {false, fmt::format("it does not do the same again: {}. {}.", difference, kHowToRepeat), "", "", ""};
  if (finished.exit_code == 0 && results.is_map()) return {true, "", "", "", ""};
  const checkers::List& found = results["found"].list();
  if (found.empty()) return not_shown(finished);
  return told(trial, found.front());
}

Attempt try_node(const Trial& trial, const Step& step) {
  return search(trial, step, {"fuzz", "--target", "maelstrom", "--bin", shell_quoted(trial.work.program)});
}

Attempt try_cost(const Trial& trial, const Step& step) {
  const Cost& cost = *find_cost(step.cost);
  const fs::path result = "../cost";  // standard output is the part's, too
  const Finished finished = run_apart([&] {
    const Cost::Count count = node::load_mended(trial.work.program).and_then(cost.count);
    std::ofstream(result) << (count ? fmt::format("{} {}; the limit is {}.", with_commas(*count), cost.unit,
                                                  with_commas(step.at_most))
                                    : count.error());
    return count && *count <= step.at_most ? 0 : 1;
  });
  const std::string counted = text_of(result);
  fs::remove(result);
  if (counted.empty()) return not_shown(finished);
  Attempt attempt;
  attempt.kept = finished.exit_code == 0;
  attempt.kept ? attempt.cost = counted : attempt.why = fmt::format("{}\n{}", cost.scene, counted);
  return attempt;
}

// A few lines seldom give every checker something to judge: only a violation fails them.
Attempt try_given(const Trial& trial, const std::string& schedule) {
  const std::string file = "../given.txt", run = "../told/latest";
  fs::remove(run);  // the link to the one before
  std::ofstream(file) << schedule;
  const Finished finished = run_apart([&] {
    return trial.harness({"run", "--sim", "--schedule", file, "--mend", trial.work.program, "--store", "../told"});
  });
  const checkers::Value results = read_json(text_of(fs::path(run) / "results.json"));
  if (finished.exit_code >= kBadArguments || results["results"].list().empty()) return not_shown(finished);
  for (const checkers::Value& result : results["results"].list()) {
    if (result["verdict"].string() != "invalid") continue;
    const checkers::List& witnesses = result["witnesses"].list();
    Attempt attempt;
    attempt.why = (witnesses.empty() ? result["summary"] : witnesses.front()["explanation"]).string();
    attempt.schedule = text_of(fs::path(run) / "schedule.txt");
    add_story(trial, run, attempt);
    return attempt;
  }
  return {true, "", "", "", ""};
}

Attempt try_mended(const Trial& trial, const Step& step) {
  if (!step.cost.empty()) return try_cost(trial, step);
  for (const std::string& schedule : step.schedules) {
    if (Attempt given = try_given(trial, schedule); !given.kept) return given;
  }
  return search(trial, step, {"fuzz", "--mend", trial.work.program});
}

// A program that is one pure function, and the smallest `what` that it gets wrong.
Attempt try_function(const Trial& trial, const Step& step, const Words& command, const std::string& what) {
  const Words words = with_flags(command, step, {"--seed", std::to_string(trial.seed), "--json"});
  const Finished finished = run_apart([&] { return trial.harness(words); });
  if (finished.exit_code == 0) return {true, "", "", "", ""};
  const checkers::Value results = read_json(finished.output);
  for (const checkers::Value& each : results.list()) {
    if (!each["wrong"].is_string()) continue;
    // What the program itself had to say comes before our own words; a traceback is at its end.
    std::string said = finished.errors.substr(0, finished.errors.find("  ✗ "));
    if (said.size() > kQuoted) said.erase(0, said.find('\n', said.size() - kQuoted) + 1);
    return {false, said.empty() ? fmt::format("this {} goes wrong", what) : said, "", each["wrong"].string(), ""};
  }
  return not_shown(finished);
}

Attempt try_merge(const Trial& trial, const Step& step) {
  return try_function(
      trial, step,
      {"fuzz", "reconcile", "--reconciler", shell_quoted(trial.work.program), "--histories", runs_of(trial, step)},
      "history");
}

Attempt try_placement(const Trial& trial, const Step& step) {
  return try_function(
      trial, step,
      {"fuzz", "placement", "--program", shell_quoted(trial.work.program), "--clusters", runs_of(trial, step)},
      "cluster");
}

// A schedule that the student's strange node fails, and the right one passes.
Attempt try_schedule(const Trial& trial, size_t number) {
  constexpr size_t kMostLines = 6;
  const std::string file = fmt::format("strange-{}.txt", number);
  std::error_code ignored;
  if (!fs::exists(file, ignored)) return {false, file + " is not there yet", "", "", ""};
  auto schedule = read_schedule(file);
  if (!schedule) return {false, schedule.error(), "", "", ""};
  if (lines_of(*schedule) > kMostLines) {
    return {false, fmt::format("{} has {} lines, and {} are enough", file, lines_of(*schedule), kMostLines), "", "",
            ""};
  }
  // Which node it was found with stands in its header.
  std::string settings;
  std::istringstream header(schedule->header);
  for (std::string word; header >> word;) {
    if (!word.starts_with("bug=")) settings += (settings.empty() ? "" : " ") + word;
  }
  schedule->header = settings;
  const fs::path played = fs::path("..") / file;
  std::ofstream(played) << nemesis::to_text(*schedule);
  const auto play = [&](const Words& more) {
    Words words{"run", "--sim", "--schedule", played.string(), "--store", "../store", "--json"};
    words.insert(words.end(), more.begin(), more.end());
    return run_apart([&] { return trial.harness(words); });
  };
  const Finished strange = play({"--bug", fmt::format("strange:{}:{}", trial.work.student, number)});
  if (strange.exit_code >= kBadArguments) return not_shown(strange);
  if (strange.exit_code != 1) return {false, "your strange node keeps every promise in this run", "", "", ""};
  if (play({}).exit_code == 1) return {false, "the right node fails it, too: it shows no bug", "", "", ""};
  return {true, "", "", "", ""};
}

// Who packs a folder may lose the right to execute; and after an editor of Windows, Linux finds no interpreter.
void make_runnable(const fs::path& program) {
  std::error_code ignored;
  fs::permissions(program, fs::perms::owner_exec | fs::perms::owner_write, fs::perm_options::add, ignored);
  const std::string text = text_of(program);
  const bool whole = fs::file_size(program, ignored) <= kMostText;
  if (whole && text.starts_with("#!")) std::ofstream(program) << replaced(text, "\r\n", "\n");
}

}  // namespace

Attempt attempt(const Trial& trial, const Step& step) {
  const std::string& kind = trial.exercise.kind;
  if (kind == "answers") return check_answer(trial, step);
  if (kind == "schedules") return try_schedule(trial, static_cast<size_t>(&step - trial.exercise.steps.data()) + 1);
  if (kind == "merge") return try_merge(trial, step);
  if (kind == "placement") return try_placement(trial, step);
  return kind == "mend" ? try_mended(trial, step) : try_node(trial, step);
}

std::string build(const Work& work) {
  if (!work.program.empty()) make_runnable(work.program);
  return work.build.empty() ? "" : run_in_shell(work.build);
}

}  // namespace harness::lab
