#include "lab/program/feedback.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include <algorithm>
#include <set>

#include "harness/base/printable.h"
#include "harness/report/terminal.h"
#include "harness/session/results/store.h"
#include "lab/program/grade_formats.h"
#include "lab/program/screen.h"

namespace harness::lab {
namespace {

std::string feedback_on(const Grade& grade, const Exercise& exercise) {
  Lines lines{fmt::format("Exercise {}: {}", exercise.number, exercise.title),
              on_one_line(fmt::format("{}: {} of {} points", grade.name, grade.earned(), exercise.points()))};
  lines.append_range(indented(remark_on(grade)));
  lines.emplace_back();
  lines.emplace_back(grade.prediction.empty() ? "✗ 0/1  prediction.txt has no answer." : "✓ 1/1  The prediction");
  for (const StepGrade& step : grade.steps) {
    const Attempt& attempt = step.attempt;
    lines.push_back(fmt::format("{} {}  {}",
                                attempt.kept        ? "✓"
                                : attempt.undecided ? "?"
                                                    : "✗",
                                points_of(step), step.promise));
    lines.append_range(attempt.kept ? indented(attempt.cost) : failure_lines(attempt, false));
    if (!attempt.kept) lines.emplace_back();
  }
  return fmt::format("{}\n", fmt::join(lines, "\n"));
}

// Submissions of the same name are named by their paths. The result is not in `taken`, and is added to it.
std::string file_name_of(const Grade& grade, std::set<std::string>& taken) {
  constexpr size_t kMaxBytes = 200;
  std::string stem = grade.name.substr(std::min(grade.name.find_first_not_of("./"), grade.name.size()), kMaxBytes);
  std::ranges::replace(stem, '/', '_');
  if (stem.empty()) stem = "submission";
  std::string name = stem + ".txt";
  for (int number = 2; !taken.insert(name).second; ++number) name = fmt::format("{}-{}.txt", stem, number);
  return name;
}

}  // namespace

Status make_feedback_folder(const std::filesystem::path& folder) {
  const std::string flag = "--feedback " + defused(folder.string());
  std::error_code error;
  std::filesystem::create_directories(folder, error);
  if (error) return std::unexpected(fmt::format("{}: {}", flag, error.message()));
  return ::access(folder.c_str(), W_OK) == 0 ? Status() : errno_error(flag);
}

Status write_feedback(const std::vector<Grade>& grades, const Exercise& exercise, const std::filesystem::path& folder) {
  std::set<std::string> taken;
  for (const Grade& grade : grades) {
    if (auto written = write_file(folder / file_name_of(grade, taken), feedback_on(grade, exercise)); !written)
      return written;
  }
  return {};
}

}  // namespace harness::lab
