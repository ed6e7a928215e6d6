// harness lab: the exercises of the course, for students and for those who grade them.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <cstdlib>
#include <cstring>
#include <fstream>
#include <map>
#include <random>
#include <thread>

#include "harness/base/confinement.h"
#include "harness/base/duration.h"
#include "harness/base/shell.h"
#include "harness/base/signals.h"
#include "harness/cli/command.h"
#include "harness/cli/manners.h"
#include "harness/cli/own_run.h"
#include "harness/cli/results.h"
#include "harness/report/terminal.h"
#include "harness/search/fuzz/repeatable.h"
#include "harness/session/results/store.h"
#include "harness/session/run.h"
#include "harness/settings/schedule_file.h"
#include "lab/program/feedback.h"
#include "lab/program/grade_formats.h"
#include "lab/program/grader.h"
#include "lab/program/handout.h"
#include "lab/program/languages.h"
#include "lab/program/private_seed.h"
#include "lab/program/screen.h"
#include "lab/program/variant.h"

namespace harness {

namespace {

namespace fs = std::filesystem;
using lab::Exercise;
using lab::Grade;
using lab::StepGrade;
using lab::Work;

constexpr std::chrono::minutes kUsualLabTime{20};  // per submission; enough even on a busy machine
constexpr int kCleanUpSeconds = 2;  // the part of an exercise's time for a check that is kept for the clean-up
// Time limits for the autograder's two passes: the check that students see, and the grading. Gradescope allows 10
// minutes in total, on half a processor.
constexpr std::chrono::seconds kAutograderCheckTime{60}, kAutograderGradeTime{480};

struct LabFlags {
  std::string lab;
  int number = 0;
  std::optional<std::string> language;
  std::string student;
  std::optional<std::string> variant;
  std::string to = ".";
  std::string work;
  std::vector<std::string> submissions;
  std::vector<int> through;
  std::string time = to_flag(kUsualLabTime);
  std::string check_time;  // empty: that of the exercise
  int step = 0;            // 0: all
  int hint = 1;
  std::optional<uint64_t> seed;
  std::string seed_file;
  std::string feedback;  // a folder; empty: no files are written
  std::string visibility = "after_published";
  int jobs = 0;
  bool solution = false;
  bool json = false;
  bool csv = false;
  bool unconfined = false;
  bool self_study = false;
};

// Reads the exercises of the lab that --lab names. Without that flag, it uses the lab named in the work folder's
// lab.toml, or else the default lab.
std::expected<std::vector<Exercise>, std::string> find_exercises(const LabFlags& flags) {
  std::string named = flags.lab;
  const auto work = lab::read_work(flags.work.empty() ? "." : flags.work);
  std::error_code ignored;
  if (named.empty() && work && fs::exists(work->lab, ignored)) named = work->lab;
  const auto lab = lab::find_lab(named);
  if (!lab) return std::unexpected(lab.error());
  return lab::read_exercises(*lab);
}

// The exercise named on the command line, or else the exercise that the work folder belongs to.
std::expected<Exercise, std::string> find_exercise(const LabFlags& flags) {
  const auto all = find_exercises(flags);
  if (!all) return std::unexpected(all.error());
  int number = flags.number;
  if (number == 0) {
    const auto work = lab::read_work(flags.work.empty() ? "." : flags.work);
    if (!work) return std::unexpected(work.error());
    number = work->exercise;
  }
  for (const Exercise& exercise : *all) {
    if (exercise.number == number) return exercise;
  }
  return std::unexpected(
      fmt::format("there is no exercise {}: run {} lab list to see the exercises", number, program_name()));
}

int list_exercises(const LabFlags& flags) {
  const auto all = find_exercises(flags);
  if (!all) return complain(kBadArguments, all.error());
  Terminal terminal(flags.json ? stderr : stdout);
  checkers::List values;
  for (const Exercise& each : *all) {
    terminal.print_line(fmt::format("{:>4}  {}  {} points, {} h, Dynamo paper: {}", each.number,
                                    terminal.paint(Colour::kBold, each.title), each.points(), each.hours, each.paper));
    terminal.print_line("      " + wrap(each.promise, 6));
    values.push_back(checkers::Map{{"number", each.number},
                                   {"title", each.title},
                                   {"promise", each.promise},
                                   {"points", each.points()},
                                   {"hours", each.hours},
                                   {"paper", each.paper},
                                   {"folder", each.folder.string()}});
  }
  if (flags.json) print_json(std::move(values));
  return 0;
}

// Returns the default student name, which is the user's login name. Root gets a random name instead: in containers all
// students are root, and the same name would give them all the same task.
std::string usual_student() {
  const char* user = std::getenv("USER");
  if (user != nullptr && *user != '\0' && std::string_view(user) != "root") return user;
  return fmt::format("student-{:06}", std::random_device()() % 1'000'000);
}

int start_exercise(const LabFlags& flags) {
  const auto exercise = find_exercise(flags);
  if (!exercise) return complain(kBadArguments, exercise.error());
  // An exercise that has only one skeleton hands that out, whatever --language says.
  const std::vector<std::string> languages = exercise->languages();
  const std::string language = languages.size() == 1 ? languages.front() : flags.language.value_or("python");
  const std::string student = flags.student.empty() ? usual_student() : flags.student;
  const auto code =
      flags.variant ? lab::read_variant(*exercise, *flags.variant)
                    : lab::read_code(*exercise, language, flags.solution ? lab::Code::kSolution : lab::Code::kStarter);
  if (!code) return complain(kBadArguments, code.error());
  const auto work = lab::start_work(*exercise, *code, student, flags.to);
  if (!work) return complain(kBadArguments, work.error());
  Terminal terminal(stdout);
  if (flags.language && *flags.language != language)
    terminal.print_line("  " + wrap(lab::note_on_only_starter(*exercise, language), 2));
  terminal.print_line(fmt::format("  {}  start with README.md and prediction.txt in that folder; then run",
                                  terminal.paint(Colour::kBold, shown(*work) + "/")));
  terminal.print_line(fmt::format("    cd {}\n    {} lab check", shell_quoted(shown(*work)), program_name()));
  return 0;
}

int show_hint(const LabFlags& flags) {
  const auto exercise = find_exercise(flags);
  if (!exercise) return complain(kBadArguments, exercise.error());
  const auto count = static_cast<int>(exercise->hints.size());
  if (flags.hint < 1 || flags.hint > count) {
    return complain(kBadArguments, fmt::format("exercise {} has only {} hints", exercise->number, count));
  }
  Terminal terminal(stdout);
  terminal.print_line("  " + wrap(exercise->hints[static_cast<size_t>(flags.hint - 1)], 2));
  if (flags.hint < count) {
    terminal.print_line(
        fmt::format("  next hint: {} lab hint {} {}", program_name(), exercise->number, flags.hint + 1));
  }
  return 0;
}

void print_lines(Terminal& terminal, const lab::Lines& lines) {
  for (const std::string& line : lines) terminal.print_line(line);
}

void print_text(Terminal& terminal, const std::string& text) { print_lines(terminal, lab::indented(text)); }

void print_step(Terminal& terminal, const StepGrade& step) {
  const std::string mark = step.attempt.kept        ? terminal.paint(Colour::kGreen, "✓")
                           : step.attempt.undecided ? terminal.paint(Colour::kYellow, "?")
                                                    : terminal.paint(Colour::kRed, "✗");
  terminal.print_line(fmt::format("  {} {}  {}", mark, lab::points_of(step), step.promise));
  if (!step.attempt.cost.empty()) print_text(terminal, "     " + step.attempt.cost);
}

// Saves the failing schedule and its picture in the work folder, and prints the commands that repeat the failure.
int keep_failure(Terminal& terminal, const Work& work, const lab::Attempt& attempt) {
  const fs::path schedule = work.folder / "failure.txt", picture = work.folder / "failure.html";
  for (const auto& [file, text] : {std::pair(&schedule, &attempt.schedule), std::pair(&picture, &attempt.picture)}) {
    std::error_code ignored;
    fs::remove(*file, ignored);  // the previous check may have left this file
    if (text->empty()) continue;
    if (auto written = write_file(*file, *text); !written) return complain(kHarnessFailed, written.error());
  }
  if (const auto saved = read_schedule(schedule)) {  // so that the student can replay it without naming the program
    std::vector<Flag> flags;
    for (const std::string& word : words_of(saved->header))
      flags.push_back({word.substr(0, word.find('=')), word.substr(word.find('=') + 1)});
    mark_as_own(work.folder, flags, work.folder);
  }
  if (attempt.picture.empty()) return 0;
  terminal.print_line("");
  // Builds the prefix of the commands that are printed for the student. It changes to the work folder, because the
  // schedule names the student's program by a relative path. Then it builds the program, which so far was built only
  // inside the sandbox.
  std::string before =
      fs::equivalent(work.folder, ".") ? "" : "cd " + shell_quoted(fs::proximate(work.folder).string()) + " && ";
  if (!work.build.empty()) before += work.build + " && ";
  std::string again = attempt.again;
  if (again.empty())
    again = fmt::format("{} run --sim --schedule {}{}", program_name(), schedule.filename().string(),
                        lab::kOutsideWorkFolder);
  if (!attempt.checker.empty())
    again += fmt::format(" && {} check ../store/latest --checker {}", program_name(), attempt.checker);
  terminal.print_line(fmt::format("  again    {}{}", before, again));
  if (attempt.unfinished) {
    terminal.print_line(
        fmt::format("  shrink   {}{} shrink {} --time 5m --out ../smaller   (the check had no time left for that)",
                    before, program_name(), schedule.filename().string()));
  }
  if (attempt.omits_schedule) terminal.print_line(fmt::format("  schedule {}", shown(schedule)));
  terminal.print_line(fmt::format("  picture  {}", shown(picture)));
  return 0;
}

int processors(const LabFlags& flags) {
  return flags.jobs > 0 ? flags.jobs : static_cast<int>(std::max(1u, std::thread::hardware_concurrency()));
}

lab::Harness this_harness() {
  return [](const std::vector<std::string>& arguments) {
    std::vector<const char*> words{"harness"};
    for (const std::string& word : arguments) words.push_back(word.c_str());
    return harness_main(static_cast<int>(words.size()), words.data(), SteadyClock::now());
  };
}

// Finds the student's work folder. It is the folder given by --work. Without that flag, it is the working directory, or
// the subfolder that `lab start` created there.
std::expected<Work, std::string> find_work(const LabFlags& flags) {
  if (!flags.work.empty()) return lab::read_work(flags.work);
  auto here = lab::read_work(".");
  if (flags.number == 0 || (here && here->exercise == flags.number)) return here;
  const auto exercise = find_exercise(flags);
  if (!exercise) return std::unexpected(exercise.error());
  return lab::read_work(exercise->name());
}

std::expected<std::chrono::milliseconds, std::string> time_allowed(const std::string& typed) {
  auto time = parse_duration(typed);
  if (time && time->count() > 0) return time;
  return std::unexpected("--time: " + (time ? "the value must be greater than 0" : time.error()));
}

int check_work(LabFlags flags) {
  const auto work = find_work(flags);
  if (!work) return complain(kBadArguments, work.error());
  flags.work = work->folder;
  const auto exercise = find_exercise(flags);
  if (!exercise) return complain(kBadArguments, exercise.error());
  const auto time = time_allowed(
      flags.check_time.empty() ? fmt::format("{}s", exercise->check_seconds - kCleanUpSeconds) : flags.check_time);
  if (!time) return complain(kBadArguments, time.error());
  if (flags.step > std::ssize(exercise->steps))
    return complain(kBadArguments, fmt::format("--step {}: exercise {} has {} steps", flags.step, exercise->number,
                                               exercise->steps.size()));
  const Signals signals;
  Terminal terminal(stdout);
  if (exercise->kind == "node" && !supervision_warning().empty()) print_text(terminal, supervision_warning());
  const auto grades = lab::grade(*exercise, {work->folder},
                                 {lab::kPublicSeed, true, processors(flags), *time, this_harness(), flags.step},
                                 [&terminal](const Grade&, const StepGrade* step) {
                                   if (step != nullptr) print_step(terminal, *step);
                                 });
  if (!grades) return complain(kHarnessFailed, grades.error());
  if (Signals::interrupted()) return complain(kHarnessFailed, "interrupted");
  const Grade& grade = grades->front();
  if (!grade.problem.empty() && (grade.steps.empty() || grade.steps.back().attempt.kept)) {
    print_text(terminal, grade.problem);
    return 1;
  }
  const lab::Attempt& last = grade.steps.back().attempt;
  if (!last.kept) print_lines(terminal, lab::failure_lines(last, true));
  if (const auto noted =
          std::ranges::find_if(grade.steps, [](const StepGrade& step) { return !step.attempt.note.empty(); });
      noted != grade.steps.end())
    print_text(terminal, "\n" + noted->attempt.note);
  if (!last.schedule.empty()) {  // the commands that repeat the failure need the checks
    const auto written = lab::read_checks(*exercise).and_then(
        [&](const auto& checks) { return lab::write_checks(checks, work->folder); });
    if (!written) return complain(kHarnessFailed, written.error());
  }
  if (const int failed = keep_failure(terminal, *work, last); failed != 0) return failed;
  if (grade.prediction.empty())
    terminal.print_line("\n  prediction.txt has no answer yet; any answer earns a point, right or wrong");
  if (!exercise->essay.empty() && lab::read_answer(work->folder / exercise->essay).empty())
    terminal.print_line(fmt::format("\n  {} is not written yet; your teacher reads it", exercise->essay));
  if (last.kept && flags.step == 0)
    terminal.print_line("\n  All promises kept. Each was tested in only a few runs; grading uses more.");
  if (last.undecided && last.schedule.empty())
    terminal.print_line(fmt::format(
        "\n  This check was inconclusive; it did not fail. To give it more time, run: {} lab check --time 5m",
        program_name()));
  return last.kept ? 0 : last.undecided ? 2 : 1;
}

// The submissions on the command line, or else the student's own work folder.
std::expected<std::vector<fs::path>, std::string> find_submissions(const LabFlags& flags) {
  if (flags.submissions.empty())
    return find_work(flags).transform([](const Work& work) { return std::vector{work.folder}; });
  for (const std::string& each : flags.submissions) {
    if (std::error_code ignored; !fs::exists(each, ignored))
      return std::unexpected(defused(each) + ": there is no such folder or file");
  }
  return std::vector<fs::path>(flags.submissions.begin(), flags.submissions.end());
}

std::string line_of(const Grade& grade, const Exercise& exercise) {
  std::string steps = fmt::format(" {}/1", grade.prediction.empty() ? 0 : 1);
  for (const StepGrade& each : grade.steps) steps += " " + lab::points_of(each);
  if (grade.steps.empty()) steps.clear();
  if (const std::string remark = lab::short_remark_on(grade); !remark.empty()) steps += " " + clip(remark, 70);
  return defused(fmt::format("{:<24} {:>3}/{}  {}", grade.name, grade.earned(), exercise.points(), steps));
}

// Reports submissions that have the same student name, which is a sign of copying. Each student's task is derived from
// the name, so whoever copies answers must copy the name too.
void print_twins(Terminal& terminal, const std::vector<Grade>& grades) {
  std::map<std::string, std::string> first;
  for (const Grade& grade : grades) {
    const auto [twin, fresh] = first.emplace(grade.student, grade.name);
    if (fresh || grade.student.empty()) continue;
    print_text(terminal, fmt::format("{} and {} both submitted the task that was assigned to {}", twin->second,
                                     grade.name, grade.student));
  }
}

void print_warning(const std::string& warning) {
  Terminal terminal(stderr);
  terminal.print_line(fmt::format("  {} {}", terminal.paint(Colour::kYellow, "warning:"), wrap(warning, 11)));
}

// Prints the warnings on standard error, and returns them. Adds one more warning if `seed` is the public seed, which
// students practise with.
std::vector<std::string> warn(uint64_t seed, std::vector<std::string> warnings) {
  if (seed == lab::kPublicSeed) {
    warnings.push_back(
        fmt::format("seed {} is the public seed that students practise with; for real grades, leave out --seed", seed));
  }
  for (const std::string& warning : warnings) print_warning(warning);
  return warnings;
}

int grade_works(LabFlags flags) {
  // Always takes the exercises from the grader's lab folder. The folder named in a submission's lab.toml is ignored, so
  // that students cannot choose their own tests.
  if (const auto usual = lab::find_lab(flags.lab)) flags.lab = *usual;
  const auto exercise = find_exercise(flags);
  if (!exercise) return complain(kBadArguments, exercise.error());
  const auto submissions = find_submissions(flags);
  if (!submissions) return complain(kBadArguments, submissions.error());
  const auto time = time_allowed(flags.time);
  if (!time) return complain(kBadArguments, time.error());
  if (!has_landlock() && !flags.unconfined) {
    return complain(kBadArguments,
                    "this machine lacks Landlock (Linux 5.13), so a submission could read your files, and its results "
                    "could quote them. Grade on another machine, or accept that with --unconfined");
  }
  if (const auto made = flags.feedback.empty() ? Status() : lab::make_feedback_folder(flags.feedback); !made)
    return complain(kBadArguments, made.error());
  const auto chosen = flags.seed ? lab::PrivateSeed{*flags.seed, {}} : lab::private_seed();
  if (!chosen) return complain(kBadArguments, chosen.error());
  const uint64_t seed = chosen->seed;
  const Signals signals;
  Terminal terminal(flags.json || flags.csv ? stderr : stdout);
  if (!flags.seed) print_text(terminal, "grading with the private seed in " + chosen->file.string());
  warn(seed, lab::sandbox_warnings());
  if (submissions->size() > 1 && !exercise->personal() && !exercise->has_solutions())
    print_warning("this lab has no solutions, so copies of them are not noticed; pass the teacher's lab with --lab");
  size_t done = 0;
  const auto grades = lab::grade(
      *exercise, *submissions, {seed, false, processors(flags), *time, this_harness()},
      [&](const Grade& grade, const StepGrade* step) {
        if (step != nullptr) return;
        terminal.print_line(fmt::format("  {:>3} of {}  {}", ++done, submissions->size(), line_of(grade, *exercise)));
      });
  if (!grades) return complain(kHarnessFailed, grades.error());
  if (Signals::interrupted()) return complain(kHarnessFailed, "interrupted");
  if (exercise->personal()) print_twins(terminal, *grades);
  for (const Grade& grade : *grades) print_text(terminal, lab::remark_on_copy(grade));
  if (grades->size() == 1) {
    for (const StepGrade& step : grades->front().steps) {
      print_step(terminal, step);
      if (!step.attempt.kept) print_lines(terminal, lab::failure_lines(step.attempt, false));
    }
    print_text(terminal, grades->front().problem);
  }
  if (flags.csv) std::cout << lab::to_csv(*grades, *exercise, seed) << std::flush;
  if (!flags.feedback.empty()) {
    if (const auto written = lab::write_feedback(*grades, *exercise, flags.feedback); !written)
      return complain(kHarnessFailed, written.error());
    print_text(terminal, "Each submission has a file of feedback in " + shown(flags.feedback) + ".");
  }
  if (!flags.json) return 0;
  const std::string visibility = seed == lab::kPublicSeed ? "visible" : flags.visibility;
  checkers::List all;
  for (const Grade& grade : *grades) all.push_back(lab::to_value(grade, *exercise, visibility));
  print_json(all.size() == 1 ? all.front() : checkers::Value(all));
  return 0;
}

// Tests a submission twice for Gradescope: with the public seed for the student to see, then with the hidden seed for
// the grade. The hidden seed is read only after the first test, so that the submission cannot leak it there.
//
// The tests do not run in parallel, because Gradescope's container may use only half a processor.
int autograde(const LabFlags& flags) {
  const auto exercise = find_exercise(flags);
  if (!exercise) return complain(kBadArguments, exercise.error());
  const auto submissions = find_submissions(flags);
  if (!submissions) return complain(kBadArguments, submissions.error());
  const auto grade_by = [&](uint64_t seed, bool practice, std::chrono::seconds time) {
    return lab::grade(*exercise, *submissions, {seed, practice, 1, time, this_harness()},
                      [](const Grade&, const StepGrade*) {});
  };
  const Signals signals;
  const auto check = grade_by(lab::kPublicSeed, true, kAutograderCheckTime);
  if (!check) return complain(kHarnessFailed, check.error());
  uint64_t seed = 0;
  if (std::ifstream file(flags.seed_file); !(file >> seed)) {
    const char* why = file.is_open() ? "the file does not contain a number" : std::strerror(errno);
    return complain(kBadArguments, fmt::format("--seed-file {}: {}", flags.seed_file, why));
  }
  const auto grade = grade_by(seed, false, kAutograderGradeTime);
  if (!grade) return complain(kHarnessFailed, grade.error());
  if (Signals::interrupted()) return complain(kHarnessFailed, "interrupted");
  print_json(lab::to_autograder_results(check->front(), grade->front(), *exercise, flags.visibility,
                                        warn(seed, lab::sandbox_warnings())));
  return 0;
}

int write_autograder(const LabFlags& flags) {
  const auto exercise = find_exercise(flags);
  if (!exercise) return complain(kBadArguments, exercise.error());
  const uint64_t seed = flags.seed.value_or(lab::random_seed());
  warn(seed, {});
  if (auto done = lab::write_autograder(*exercise, {seed, flags.visibility}, flags.to); !done) {
    return complain(kBadArguments, done.error());
  }
  Terminal(stdout).print_line(fmt::format("  {} grades exercise {} with seed {}; upload it under Configure Autograder",
                                          shown(flags.to), exercise->number, seed));
  return 0;
}

std::string exercises_named(const std::set<int>& numbers) {
  return fmt::format("exercise{} {}", numbers.size() == 1 ? "" : "s", fmt::join(numbers, ", "));
}

int export_lab(const LabFlags& flags) {
  const auto lab = lab::find_lab(flags.lab);
  if (!lab) return complain(kBadArguments, lab.error());
  std::vector<int> reached = flags.through;
  if (const auto all = lab::read_exercises(*lab); reached.empty() && !flags.self_study && all && !all->empty())
    reached = {all->back().number};  // all exercises, but no starter that solves another one
  const auto done = lab::export_lab(*lab, reached, flags.to);
  if (!done) return complain(kBadArguments, done.error());
  const std::string range = flags.through.empty() ? "" : fmt::format(" up to {}", std::ranges::max(flags.through));
  std::string text = fmt::format("{} contains the harness and the exercises{}, without the teacher's material.",
                                 shown(flags.to), range);
  if (!done->withheld.empty()) {
    text += fmt::format(
        "\nIt has no starter for {}, because each would solve the exercise before it. Once that is over, add the "
        "number to --through.",
        exercises_named(done->withheld));
  }
  Terminal(stdout).print_line("  " + wrap(text, 2));
  if (!done->solved.empty()) {
    print_warning(fmt::format("this export gives away solutions of {}, as the starters of later exercises. {}",
                              exercises_named(done->solved),
                              flags.through.empty() ? "For a graded course, export without --self-study."
                                                    : "Hand it out only after the deadline."));
  }
  return 0;
}

CarryOut add_lab(CLI::App& app) {
  auto flags = std::make_shared<LabFlags>();
  LabFlags& f = *flags;
  app.require_subcommand(1);
  app.footer(R"(Examples
  harness lab list
      list the exercises
  harness lab start 2 --language go
      create a folder to work in, with a skeleton and the task
  harness lab check
      in that folder: show what is wrong, in a few lines and a picture
  harness lab hint 2
      show a hint
  harness lab grade 2 submissions/*
      grade submissions, with a seed of your own
  harness lab gradescope 2 autograder.zip
      write an autograder for Gradescope
  harness lab autograde 2 /autograder/submission --seed-file seed.txt
  harness lab export handout --through 15
)");
  const auto number = [&f](CLI::App* command) {
    return command
        ->add_option("EXERCISE", f.number, "the exercise's number (default: the exercise in the working directory)")
        ->type_name("")
        ->check(CLI::Range(1, 99));
  };
  std::vector<std::pair<const CLI::App*, int (*)(const LabFlags&)>> commands;
  const auto add = [&](const char* name, const char* what, int (*carry_out)(const LabFlags&)) {
    CLI::App* command = app.add_subcommand(name, what);
    command
        ->add_option("--lab", f.lab,
                     "folder with the exercises (default: ./lab, or the one installed with the harness)")
        ->type_name("DIR");
    commands.emplace_back(command, carry_out);
    return command;
  };
  const auto add_jobs = [&f](CLI::App* command) {
    command->add_option("--jobs", f.jobs, "number of parallel processes (default: one per processor)")
        ->type_name("COUNT")
        ->check(CLI::Range(1, 256));
  };

  const auto add_visibility = [&f](CLI::App* command) {
    command->add_option("--visibility", f.visibility, "when Gradescope shows students the results of a hidden seed")
        ->type_name("WHEN")
        ->capture_default_str()
        ->check(CLI::IsMember({"hidden", "after_due_date", "after_published", "visible"}).description(""));
  };

  CLI::App* list = add("list", "the exercises", list_exercises);
  list->add_flag("--json", f.json, "print the list as JSON on standard output, and everything else on standard error");

  CLI::App* start = add("start", "start an exercise in a new folder", start_exercise);
  number(start)->required()->description("its number");
  start->add_option("--language", f.language, "the language of the skeleton: python, javascript, go or c++")
      ->type_name("NAME")
      ->default_str("python");
  start->add_option("--student", f.student, "the student's name (default: the user's name; for root, a random one)")
      ->type_name("NAME");
  start->add_flag("--solution", f.solution, "for teachers: write the reference solution instead of the skeleton");
  start->add_option("--variant", f.variant, "for teachers: write this wrong solution, such as lazy or nearly")
      ->type_name("NAME")
      ->excludes("--solution", "--language");
  start->add_option("--to", f.to, "where to create the new folder")->type_name("DIR")->capture_default_str();

  CLI::App* check = add("check", "test your solution, and show the first guarantee that it violates",
                        [](const LabFlags& typed) { return check_work(typed); });
  number(check);
  check->add_option("--work", f.work, "your folder (default: the working directory)")->type_name("DIR");
  check->add_option("--step", f.step, "test only the promise with this number, counted from 1")
      ->type_name("NUMBER")
      ->check(CLI::Range(1, 99));
  check
      ->add_option("--time", f.check_time,
                   "wall time for the build and the steps (default 20s, unless the exercise allows more)")
      ->type_name("TIME");
  add_jobs(check);

  CLI::App* grade = add("grade", "grade solutions, with points for each guarantee that they keep",
                        [](const LabFlags& typed) { return grade_works(typed); });
  number(grade);
  grade
      ->add_option("SUBMISSION", f.submissions,
                   "one folder, archive or source file per student (default: the working directory)")
      ->type_name("");
  grade
      ->add_option("--seed", f.seed,
                   "the first seed; 1 is the public one (default: a private one that is kept for you)")
      ->type_name("NUMBER");
  grade->add_flag("--unconfined", f.unconfined, "grade even on a machine where submissions can read your files");
  grade->add_option("--time", f.time, "the wall time allowed for each submission")
      ->type_name("TIME")
      ->capture_default_str();
  add_jobs(grade);
  CLI::Option* json = grade->add_flag("--json", f.json, "print the results on standard output in Gradescope's format");
  grade->add_flag("--csv", f.csv, "print the grades on standard output as CSV")->excludes(json);
  grade->add_option("--feedback", f.feedback, "write a text file for each student into this folder")->type_name("DIR");
  add_visibility(grade);

  CLI::App* zip = add("gradescope", "write a Gradescope autograder as a zip file", write_autograder);
  number(zip)->required()->description("its number");
  zip->add_option("ZIP", f.to, "the file to write")->required()->type_name("");
  zip->add_option("--seed", f.seed, "the hidden seed (default: a random one)")->type_name("NUMBER");
  add_visibility(zip);

  CLI::App* inside =
      add("autograde", "grade one submission and print results.json; the autograder runs this", autograde);
  number(inside)->required()->description("its number");
  inside->add_option("SUBMISSION", f.submissions, "a folder or an archive")->required()->expected(1)->type_name("");
  inside->add_option("--seed-file", f.seed_file, "a file that holds the hidden seed")->required()->type_name("FILE");
  add_visibility(inside);

  CLI::App* hint = add("hint", "show a hint; the last hint is close to the solution", show_hint);
  number(hint);
  hint->add_option("HINT", f.hint, "the number of the hint (default: 1)")->type_name("");

  CLI::App* copy = add("export", "write a copy of the lab for students, with the harness", export_lab);
  copy->add_option("DIR", f.to, "a new folder")->required()->type_name("");
  copy->add_option("--through", f.through,
                   "the exercise that the course has reached, or one for each project; leaves out later exercises, and "
                   "starters that solve one which may still be due")
      ->type_name("NUMBER,…")
      ->delimiter(',')
      ->allow_extra_args(false)
      ->check(CLI::Range(1, 99));
  copy->add_flag("--self-study", f.self_study, "include the starters that solve earlier exercises")
      ->excludes("--through");

  return [flags, commands] {
    const auto parsed =
        std::find_if(commands.begin(), commands.end(), [](const auto& each) { return each.first->parsed(); });
    return parsed->second(*flags);
  };
}

}  // namespace

}  // namespace harness

int main(int argc, char** argv) {
  using namespace harness;
  return as_unix_program([&] { return harness_main(argc, argv, SteadyClock::now(), {"lab", add_lab}); });
}
