#include "harness/lab/grader.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <csignal>
#include <fstream>
#include <set>

#include "harness/fuzz/children.h"
#include "harness/lab/cgroups.h"
#include "harness/lab/run_apart.h"
#include "harness/lab/sandbox.h"
#include "harness/lab/submission.h"
#include "harness/run/duration.h"
#include "harness/run/scratch.h"
#include "harness/run/signals.h"
#include "harness/systems/program/replaced.h"

namespace harness::lab {

namespace fs = std::filesystem;
using checkers::Map;
using checkers::Value;

namespace {

constexpr std::chrono::milliseconds kListen{100};
constexpr uint64_t kGibibytes = 2;  // of memory for all processes and files of a submission, for each processor
constexpr const char* kPartHeader = "part.h";

// What a child says: a line of JSON for each step, or of what keeps it from trying any.
Value said(const Attempt& attempt) {
  return Map{{"kept", attempt.kept},   {"why", attempt.why},         {"schedule", attempt.schedule},
             {"story", attempt.story}, {"picture", attempt.picture}, {"unfinished", attempt.unfinished},
             {"cost", attempt.cost}};
}

Attempt heard(const Value& value) {
  return {value["kept"].boolean(),   value["why"].string(),         value["schedule"].string(), value["story"].string(),
          value["picture"].string(), value["unfinished"].boolean(), value["cost"].string()};
}

class Grader {
 public:
  Grader(const Exercise& exercise, const std::vector<fs::path>& submissions, const GradeSettings& settings,
         const GradeProgress& progress)
      : exercise_(exercise),
        settings_(settings),
        progress_(progress),
        jobs_(submissions.size() == 1 ? settings.jobs : 1),
        hidden_{exercise.folder.parent_path()} {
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
    // Programs run as somebody else, who has to get through to his own folder.
    fs::permissions(scratch_.path(), fs::perms::group_exec | fs::perms::others_exec, fs::perm_options::add);
  }

  tl::expected<std::vector<Grade>, std::string> run() {
    const auto at_once = static_cast<size_t>(std::max(1, settings_.jobs));
    while ((begun_ < submissions_.size() || children_.working()) && error_.empty() && !Signals::interrupted()) {
      while (begun_ < submissions_.size() && under_way_ < at_once) begin();
      for (const Children::News& news : children_.listen(kListen)) take(news);
    }
    children_.kill_all();
    if (!error_.empty()) return tl::unexpected(error_);
    return std::move(grades_);
  }

 private:
  void begin() {
    const size_t number = begun_++;
    ++under_way_;
    children_.start([&](const Voice& voice) {
      try_all(number, [&voice](const char* what, Value value) {
        voice.say(checkers::to_json(Map{{what, std::move(value)}}));
      });
    });
  }

  uint64_t gibibytes() const { return kGibibytes * static_cast<uint64_t>(jobs_); }

  // In a child. Nothing of a submission is read before it is in the sandbox.
  void try_all(size_t number, const std::function<void(const char*, Value)>& say) const {
    const auto began = std::chrono::steady_clock::now();
    const fs::path& original = submissions_[number];
    const fs::path room = scratch_.path() / std::to_string(number);
    fs::create_directory(room);
    const std::string header = text_of(exercise_.folder / "start/c++" / kPartHeader);
    Limits limits{settings_.time};
    limits.processes *= static_cast<uint64_t>(jobs_);  // each runs a cluster of its own
    cgroups_.enter(std::to_string(number), gibibytes() << 30);
    const auto sandbox = enter_sandbox(original, room, hidden_, limits);
    if (!sandbox) return say("error", sandbox.error());
    if (!sandbox->problem.empty()) return say("problem", sandbox->problem);
    const auto as_handed_in = [&](const std::string& text) {
      return replaced(text, sandbox->copy.string(), original.string());
    };

    const auto work = open_submission(sandbox->copy, exercise_.number);
    if (!work) return say("problem", as_handed_in(work.error()));
    say("work",
        Map{{"prediction", read_prediction(work->folder)}, {"student", exercise_.personal() ? work->student : ""}});
    std::error_code ignored;  // it shows when the work is built
    fs::current_path(work->folder, ignored);
    if (!header.empty()) {  // with any other one a part would not fit the node
      fs::remove(kPartHeader, ignored);
      std::ofstream(kPartHeader) << header;
    }
    if (const std::string problem = build(*work); !problem.empty()) return say("problem", as_handed_in(problem));

    const Trial trial{exercise_, *work, settings_.harness, settings_.seed, settings_.practice, jobs_, began};
    const Attempt not_counted{false, "This is counted once the promises before it are kept.", "", "", ""};
    bool right = true;  // a wrong part is easily cheap
    for (const Step& step : exercise_.steps) {
      Attempt attempt = right || step.cost.empty() ? lab::attempt(trial, step) : not_counted;
      right = right && attempt.kept;
      for (std::string* text : {&attempt.why, &attempt.schedule, &attempt.story, &attempt.picture})
        *text = as_handed_in(*text);
      say("step", said(attempt));
      if (settings_.practice && !attempt.kept) return;
    }
  }

  // What there is to say of a child that has ended; mostly nothing.
  std::string problem_at_end(const Children::News& news) const {
    const Grade& grade = grades_[news.worker];
    if (cgroups_.ran_out(std::to_string(news.worker))) {
      return fmt::format("its processes wanted more than {} GiB of memory together", gibibytes());
    }
    if (!grade.problem.empty() || grade.steps.size() == exercise_.steps.size()) return grade.problem;
    if (news.signal == SIGALRM) return fmt::format("it was not done after {}", to_flag(settings_.time));
    if (news.signal != 0) return "it ended its own trial, by " + signal_name(news.signal);
    return grade.steps.empty() ? "it ended its own trial" : "";
  }

  void take(const Children::News& news) {
    Grade& grade = grades_[news.worker];
    if (news.ended) {
      --under_way_;
      grade.problem = problem_at_end(news);
      return progress_(grade, nullptr);
    }
    const Value value = read_json(news.line);
    if (error_.empty()) error_ = value["error"].string();
    grade.problem = value["problem"].string();
    if (const Value& work = value["work"]; work.is_map()) {
      grade.prediction = work["prediction"].string();
      grade.student = work["student"].string();
    }
    if (!value["step"].is_map() || grade.steps.size() == exercise_.steps.size()) return;
    const Step& step = exercise_.steps[grade.steps.size()];
    grade.steps.push_back({step.promise, step.points, heard(value["step"])});
    progress_(grade, &grade.steps.back());
  }

  const Exercise& exercise_;
  const GradeSettings& settings_;
  const GradeProgress& progress_;
  const int jobs_;                     // for each submission
  std::vector<fs::path> hidden_;       // solutions, and the work of others
  std::vector<fs::path> submissions_;  // by the numbers of the children
  std::vector<Grade> grades_;          // likewise
  Scratch scratch_{"lab"};             // outlives them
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

tl::expected<std::vector<Grade>, std::string> grade(const Exercise& exercise, const std::vector<fs::path>& submissions,
                                                    const GradeSettings& settings, const GradeProgress& progress) {
  return Grader(exercise, submissions, settings, progress).run();
}

Value to_value(const Grade& grade, const Exercise& exercise) {
  checkers::List tests{Map{{"name", "The prediction"},
                           {"score", grade.prediction.empty() ? 0 : 1},
                           {"max_score", 1},
                           {"output", grade.prediction}}};
  for (const StepGrade& step : grade.steps) {
    const Attempt& attempt = step.attempt;
    std::string output = attempt.kept ? attempt.cost : attempt.why;
    for (const std::string& more : {attempt.schedule, attempt.story}) {
      if (!more.empty()) output += "\n\n" + more;
    }
    tests.push_back(
        Map{{"name", step.promise}, {"score", step.earned()}, {"max_score", step.points}, {"output", output}});
  }
  Value value = Map{{"submission", grade.name}, {"score", grade.earned()}, {"max_score", exercise.points()}};
  if (!grade.student.empty()) value.set("student", grade.student);
  if (!grade.problem.empty()) value.set("output", grade.problem);
  value.set("tests", std::move(tests));
  return value;
}

}  // namespace harness::lab
