#include "harness/lab/grader.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <thread>

#include "checkers/formats/json.h"
#include "harness/fuzz/children.h"
#include "harness/lab/sandbox.h"
#include "harness/run/scratch.h"
#include "harness/run/signals.h"
#include "harness/systems/program/replaced.h"

namespace harness::lab {

using checkers::Map;
using checkers::Value;

namespace {

constexpr std::chrono::milliseconds kListen{100};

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

void try_all(const Exercise& exercise, Work work, const std::filesystem::path& room, const GradeSettings& settings,
             int jobs, const Voice& voice) {
  const auto say = [&voice](const char* what, Value value) {
    voice.say(checkers::to_json(Map{{what, std::move(value)}}));
  };
  Limits limits;
  limits.processes *= static_cast<uint64_t>(jobs);  // each runs a cluster of its own
  // The work of others lies beside it.
  const auto copy = enter_sandbox(work.folder, room, {work.folder.parent_path()}, limits);
  if (!copy) return say("error", copy.error());
  const std::filesystem::path own = std::exchange(work.folder, *copy);
  if (const std::string problem = build(work); !problem.empty()) return say("problem", problem);
  const Trial trial{exercise, work, settings.harness, settings.seed, settings.practice, jobs};
  const Attempt not_counted{false, "This is counted once the promises before it are kept.", "", "", ""};
  bool right = true;  // a wrong part is easily cheap
  for (const Step& step : exercise.steps) {
    Attempt attempt = right || step.cost.empty() ? lab::attempt(trial, step) : not_counted;
    right = right && attempt.kept;
    for (std::string* text : {&attempt.why, &attempt.schedule, &attempt.story, &attempt.picture}) {
      *text = replaced(std::move(*text), copy->string(), own.string());
    }
    say("step", said(attempt));
    if (settings.practice && !attempt.kept) return;
  }
}

class Grader {
 public:
  Grader(const Exercise& exercise, const std::vector<Work>& works, const GradeSettings& settings,
         const GradeProgress& progress)
      : exercise_(exercise), works_(works), settings_(settings), progress_(progress), grades_(works.size()) {
    // Programs run as somebody else, who has to get through to his own folder.
    namespace fs = std::filesystem;
    fs::permissions(scratch_.path(), fs::perms::group_exec | fs::perms::others_exec, fs::perm_options::add);
  }

  tl::expected<std::vector<Grade>, std::string> run() {
    const auto at_once = static_cast<size_t>(std::max(1, settings_.jobs));
    while ((begun_ < works_.size() || children_.working()) && error_.empty() && !Signals::interrupted()) {
      while (begun_ < works_.size() && under_way_ < at_once) begin();
      for (const Children::News& news : children_.listen(kListen)) take(news);
    }
    children_.kill_all();
    if (!error_.empty()) return tl::unexpected(error_);
    return std::move(grades_);
  }

 private:
  void begin() {
    const Work& work = works_[begun_];
    Grade& grade = grades_[begun_++];
    grade.name = work.folder.filename().string();
    grade.prediction = read_prediction(work.folder);
    ++under_way_;
    const int jobs = works_.size() == 1 ? settings_.jobs : 1;
    const std::filesystem::path room = scratch_.path() / std::to_string(begun_);
    std::filesystem::create_directory(room);
    children_.start([&](const Voice& voice) { try_all(exercise_, work, room, settings_, jobs, voice); });
  }

  void take(const Children::News& news) {
    Grade& grade = grades_[news.worker];
    if (news.ended) {
      --under_way_;
      const bool done = !grade.problem.empty() || grade.steps.size() == exercise_.steps.size();
      if (!done && news.signal != 0) grade.problem = "it ended its own trial, by " + signal_name(news.signal);
      return progress_(grade, nullptr);
    }
    Value value;
    checkers::JsonReader(news.line).read(value);
    error_ = value["error"].string();
    grade.problem = value["problem"].string();
    if (!value["step"].is_map() || grade.steps.size() == exercise_.steps.size()) return;
    const Step& step = exercise_.steps[grade.steps.size()];
    grade.steps.push_back({step.promise, step.points, heard(value["step"])});
    progress_(grade, &grade.steps.back());
  }

  const Exercise& exercise_;
  const std::vector<Work>& works_;
  const GradeSettings& settings_;
  const GradeProgress& progress_;
  std::vector<Grade> grades_;  // by the numbers of the children
  Scratch scratch_{"lab"};     // outlives them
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

tl::expected<std::vector<Grade>, std::string> grade(const Exercise& exercise, const std::vector<Work>& works,
                                                    const GradeSettings& settings, const GradeProgress& progress) {
  return Grader(exercise, works, settings, progress).run();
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
  if (!grade.problem.empty()) value.set("output", grade.problem);
  value.set("tests", std::move(tests));
  return value;
}

}  // namespace harness::lab
