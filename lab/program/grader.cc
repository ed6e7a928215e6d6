#include "lab/program/grader.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <csignal>
#include <fstream>
#include <optional>
#include <set>
#include <span>

#include "harness/base/confinement.h"
#include "harness/base/duration.h"
#include "harness/base/scratch.h"
#include "harness/base/shell.h"
#include "harness/base/signals.h"
#include "harness/base/system_calls.h"
#include "harness/session/parallel/children.h"
#include "harness/systems/program/replaced.h"
#include "harness/virtual_time/supervisor.h"
#include "lab/program/cgroups.h"
#include "lab/program/copies.h"
#include "lab/program/limited_run.h"
#include "lab/program/sandbox.h"
#include "lab/program/screen.h"
#include "lab/program/submission.h"

namespace harness::lab {

namespace fs = std::filesystem;
using checkers::Map;
using checkers::Value;

namespace {

constexpr std::chrono::milliseconds kPollInterval{100};
constexpr std::chrono::milliseconds kTimeToAnswer{500};
constexpr uint64_t kGibibytes = 2;  // a submission's memory limit per processor, including its files

// Encodes a step's result for a child process to send to the grader. The child sends one report per step, or one
// with the error that stopped it.
Value attempt_to_value(const Attempt& attempt) {
  return Map{{"kept", attempt.kept},
             {"why", attempt.why},
             {"schedule", attempt.schedule},
             {"story", attempt.story},
             {"picture", attempt.picture},
             {"unfinished", attempt.unfinished},
             {"cost", attempt.cost},
             {"checker", attempt.checker},
             {"undecided", attempt.undecided},
             {"purpose", attempt.purpose},
             {"again", attempt.again},
             {"note", attempt.note},
             {"omits_schedule", attempt.omits_schedule}};
}

Attempt attempt_from_value(const Value& value) {
  return {value["kept"].boolean(),          value["why"].string(),     value["schedule"].string(),
          value["story"].string(),          value["picture"].string(), value["unfinished"].boolean(),
          value["cost"].string(),           value["checker"].string(), value["undecided"].boolean(),
          value["purpose"].string(),        value["again"].string(),   value["note"].string(),
          value["omits_schedule"].boolean()};
}

class Grader {
 public:
  Grader(const Exercise& exercise, const std::vector<fs::path>& submissions, const GradeSettings& settings,
         const GradeProgress& progress)
      : exercise_(exercise),
        steps_(settings.only_step == 0
                   ? std::span(exercise.steps)
                   : std::span(exercise.steps).subspan(static_cast<size_t>(settings.only_step - 1), 1)),
        settings_(settings),
        progress_(progress),
        jobs_(submissions.size() == 1 ? settings.jobs : 1),
        hidden_{fs::canonical(exercise.folder.parent_path())} {
    std::multiset<fs::path> names;
    for (const fs::path& given : submissions) {
      const fs::path& path = submissions_.emplace_back(fs::canonical(given));
      names.insert(path.filename());
      if (std::find(hidden_.begin(), hidden_.end(), path.parent_path()) == hidden_.end())
        hidden_.push_back(path.parent_path());
    }
    hidden_.insert(hidden_.end(), submissions_.begin(), submissions_.end());
    for (size_t i = 0; i < submissions.size(); ++i) {
      const fs::path name = submissions_[i].filename();
      grades_.emplace_back().name = names.count(name) == 1 ? name : submissions[i];
    }
    // Lets other users traverse the scratch folder. Each submission runs as another user, in a subfolder of it.
    fs::permissions(scratch_.path(), fs::perms::group_exec | fs::perms::others_exec, fs::perm_options::add);
  }

  std::expected<std::vector<Grade>, std::string> run() {
    const auto at_once = static_cast<size_t>(std::max(1, settings_.jobs));
    while ((begun_ < submissions_.size() || children_.any_running()) && error_.empty() && !Signals::interrupted()) {
      while (begun_ < submissions_.size() && under_way_ < at_once) begin();
      for (const Children::Event& event : children_.poll(kPollInterval)) handle(event);
    }
    children_.kill_all();
    if (!error_.empty()) return std::unexpected(error_);
    if (!settings_.practice) note_copies();
    return std::move(grades_);
  }

 private:
  void begin() {
    const size_t number = begun_++;
    ++under_way_;
    children_.start([&](const Report& report) {
      try_all(number, [&report](const char* what, Value value) { report(Map{{what, std::move(value)}}); });
      return 0;
    });
  }

  // This reads the solutions, so it comes last: the child processes are copies of this one, with all its memory.
  void note_copies() {
    const std::vector<Original> originals = originals_of(exercise_);
    for (Grade& grade : grades_) grade.copy_of = copied_original(grade.fingerprint, originals);
  }

  uint64_t gibibytes() const { return kGibibytes * static_cast<uint64_t>(jobs_); }

  // Returns the deadline for a step, which always comes before the sandbox is killed. When grading, a
  // step gets only a share of the remaining time, so that a hang leaves time for the later steps.
  Deadline deadline_of(const Step& step, Deadline began) const {
    const Deadline now = std::chrono::steady_clock::now(), end = began + settings_.time - kTimeToAnswer;
    const auto steps_left = settings_.practice ? 1 : &steps_.back() - &step + 1;
    return now + (end - now) * 2 / (steps_left + 1);
  }

  // Runs in a child process. It reads nothing of the submission before it has entered the sandbox.
  void try_all(size_t number, const std::function<void(const char*, Value)>& report) const {
    const auto began = std::chrono::steady_clock::now();
    const fs::path& original = submissions_[number];
    const fs::path room = fs::canonical(scratch_.path()) / std::to_string(number);
    fs::create_directory(room);
    fs::permissions(room, fs::perms::owner_all);
    const std::string header = text_of(exercise_.starters_folder() / "c++" / kPartHeader);
    const std::vector<Starter> starters = starters_of(exercise_);
    const auto checks = read_checks(exercise_);
    if (!checks) return report("error", checks.error());
    Limits limits{settings_.time};
    limits.processes *= static_cast<uint64_t>(jobs_);  // each parallel job runs a cluster of its own
    cgroups_.enter(std::to_string(number), gibibytes() << 30);
    const auto sandbox = enter_sandbox(original, room, hidden_, limits, namespaces_);
    if (!sandbox) return report("error", sandbox.error());
    if (!sandbox->problem.empty()) return report("problem", sandbox->problem);
    const auto as_handed_in = [&](const std::string& text) {
      return replaced(text, sandbox->copy.string(), original.string());
    };

    const auto work = open_submission(sandbox->copy, exercise_.number, starters);
    if (!work) return report("problem", as_handed_in(work.error()));
    const Fingerprint fingerprint = settings_.practice ? Fingerprint() : fingerprint_of(*work);
    report("work", Map{{"prediction", read_answer(work->folder / Work::kPrediction)},
                       {"student", work->student},
                       {"fingerprint", checkers::List(fingerprint.begin(), fingerprint.end())}});
    std::error_code ignored;  // an error is noticed later, when the work is built
    fs::current_path(work->folder, ignored);
    if (!header.empty()) {  // overwrite the student's copy of the plug-in API header with the original
      fs::remove(kPartHeader, ignored);
      std::ofstream(kPartHeader) << header;
    }
    if (const std::string problem = build(exercise_, *work); !problem.empty())
      return report("problem", as_handed_in(problem));

    // Only now, so that the build cannot change them.
    if (const auto written = write_checks(*checks, work->folder); !written)
      return report("problem", as_handed_in(written.error()));
    std::optional<Scratch> store;
    try {
      store.emplace("runs");  // only after the build, so that the build cannot put forged results in it
    } catch (const fs::filesystem_error& error) {
      return report("problem", "the build left no disk space for the runs: " + error.code().message());
    }
    StepContext context{exercise_,          *work, settings_.harness, settings_.seed,
                        settings_.practice, jobs_, store->path(),     {}};
    const std::string counted_later = "This step counts only after the earlier steps pass.";
    std::optional<Attempt> not_counted;  // the result of cost steps, once a step was not kept
    std::optional<Attempt> effect;
    for (const Step& step : steps_) {
      context.deadline = deadline_of(step, began);
      Attempt attempt = !not_counted || step.cost.empty() ? lab::attempt(context, step) : *not_counted;
      if (attempt.kept && step.cost.empty()) {
        if (!effect || effect->undecided) effect = check_effect(context);
        if (!effect->kept) attempt = *effect;
      }
      if (!attempt.kept && !attempt.undecided) not_counted = Attempt{false, counted_later, "", "", ""};
      if (attempt.undecided && !not_counted) not_counted = undecided(counted_later);
      for (std::string* text : {&attempt.why, &attempt.schedule, &attempt.story, &attempt.picture})
        *text = as_handed_in(*text);
      report("step", attempt_to_value(attempt));
      if (settings_.practice && !attempt.kept) return;
      context.lines_taken += height_of_kept(attempt);
    }
  }

  // Returns an error message if a child process ended abnormally, and otherwise "".
  std::string problem_at_end(const Children::Event& event) const {
    const Grade& grade = grades_[event.child];
    if (cgroups_.ran_out(std::to_string(event.child))) {
      return fmt::format("the submission's processes used more than {} GiB of memory in total", gibibytes());
    }
    if (!grade.problem.empty() || grade.steps.size() == steps_.size()) return grade.problem;
    if (settings_.practice && !grade.steps.empty() && !grade.steps.back().attempt.kept) return "";
    if (event.ended->signal == SIGALRM)
      return fmt::format("the submission did not finish within {}", to_flag(settings_.time));
    if (event.ended->signal != 0)
      return "the submission killed the grading process with " + signal_name(event.ended->signal);
    return grade.steps.empty() ? "the submission terminated the grading process" : "";
  }

  void add_step(Grade& grade, Attempt attempt) {
    const Step& step = steps_[grade.steps.size()];
    grade.steps.push_back({step.promise, step.points, std::move(attempt)});
    progress_(grade, &grade.steps.back());
  }

  // Adds the steps that had no result yet when the time was up.
  void add_late_steps(Grade& grade) {
    const std::string why = fmt::format("It ran out of time: the limit for the build and all steps together is {}.",
                                        to_flag(settings_.time));
    while (grade.steps.size() < steps_.size()) {
      add_step(grade, undecided(why));
      if (settings_.practice) return;
    }
  }

  void handle(const Children::Event& event) {
    Grade& grade = grades_[event.child];
    if (event.ended) {
      --under_way_;
      grade.problem = problem_at_end(event);
      if (event.ended->signal == SIGALRM && !grade.problem.empty()) add_late_steps(grade);
      return progress_(grade, nullptr);
    }
    const Value& value = event.report;
    if (error_.empty()) error_ = value["error"].string();
    grade.problem = value["problem"].string();
    if (const Value& work = value["work"]; work.is_map()) {
      grade.prediction = work["prediction"].string();
      grade.student = work["student"].string();
      for (const Value& hash : work["fingerprint"].list()) grade.fingerprint.push_back(hash.integer());
    }
    if (value["step"].is_map() && grade.steps.size() < steps_.size())
      add_step(grade, attempt_from_value(value["step"]));
  }

  const Exercise& exercise_;
  const std::span<const Step> steps_;  // those to test
  const GradeSettings& settings_;
  const GradeProgress& progress_;
  const int jobs_;                     // processes for each submission
  std::vector<fs::path> hidden_;       // folders that submissions must not see: solutions, other submissions
  std::vector<fs::path> submissions_;  // indexed like the child processes that grade them
  std::vector<Grade> grades_;          // indexed like the child processes that compute them
  Scratch scratch_{"lab"};             // declared before children_, so that it outlives them
  const bool namespaces_ = can_use_namespaces(scratch_.path());
  Cgroups cgroups_;
  Children children_;
  size_t begun_ = 0, under_way_ = 0;
  std::string error_;
};

}  // namespace

int Grade::earned() const {
  int all = prediction.empty() ? 0 : 1;
  for (const StepGrade& step : steps) all += step.earned();
  return all;
}

int Grade::undecided() const {
  int all = 0;
  for (const StepGrade& step : steps) all += step.attempt.undecided ? step.points : 0;
  return all;
}

std::expected<std::vector<Grade>, std::string> grade(const Exercise& exercise, const std::vector<fs::path>& submissions,
                                                     const GradeSettings& settings, const GradeProgress& progress) {
  for (const std::string& command : {exercise.invariants, exercise.scenarios}) {
    const std::vector<std::string> words = words_of(command);
    if (!words.empty() && words.front().find('/') == std::string::npos && find_program(words.front()).empty())
      return std::unexpected(
          fmt::format("the checks of exercise {} need {}, which is not on PATH", exercise.number, words.front()));
  }
  return Grader(exercise, submissions, settings, progress).run();
}

std::vector<std::string> sandbox_warnings() {
  std::vector<std::string> warnings;
  const bool namespaces = can_use_namespaces(fs::temp_directory_path()), landlock = has_landlock();
  if (!namespaces) {
    warnings.push_back(fmt::format(
        "this machine does not allow namespaces, so a submission's build can fill the disk{}",
        landlock ? ""
        : ::geteuid() == 0
            ? ", and submissions can read the lab and each other unless those files are readable only by root"
            : ", and can read and change your own files; grade as root, or on another machine"));
  }
  if (!landlock) {
    warnings.emplace_back(
        "this machine lacks Landlock (Linux 5.13): submissions still cannot write files or open sockets, but they can "
        "read your files, inspect each other in /proc and read the records of their runs; check that their code does "
        "not do so");
  }
  if (const std::string& why = vtime::why_unavailable(); !why.empty()) {
    warnings.push_back("nodes that use their own timers, threads or random numbers will lose points: " + why);
  }
  if (!Cgroups().available()) {
    warnings.emplace_back("cgroups are not available here, so memory is limited per process and not in total");
  }
  return warnings;
}

}  // namespace harness::lab
