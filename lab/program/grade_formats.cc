#include "lab/program/grade_formats.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <sstream>

#include "checkers/explain.h"
#include "harness/base/printable.h"
#include "harness/report/terminal.h"
#include "harness/systems/program/replaced.h"

namespace harness::lab {

namespace {

using checkers::List;
using checkers::Map;
using checkers::Value;

std::string output_of(const Attempt& attempt) {
  std::vector<std::string> parts = {attempt.kept ? attempt.cost + attempt.note : explanation_beside_story(attempt),
                                    attempt.purpose, attempt.schedule, attempt.story};
  std::erase(parts, "");
  return checkers::join(parts, "\n\n");
}

List tests_of(const Grade& grade, const std::string& visibility) {
  List tests;
  const auto add = [&](const std::string& name, int score, int most, const std::string& output) {
    tests.push_back(
        Map{{"name", name}, {"score", score}, {"max_score", most}, {"output", output}, {"visibility", visibility}});
  };
  add("The prediction", grade.prediction.empty() ? 0 : 1, 1, grade.prediction);
  for (const StepGrade& step : grade.steps) {
    add(step.promise, step.earned(), step.points, output_of(step.attempt));
    if (step.attempt.undecided) tests.back().set("undecided", true);
  }
  return tests;
}

Value test_without_points(const std::string& name, bool passed, const std::string& output,
                          const std::string& visibility) {
  return Map{{"name", name}, {"status", passed ? "passed" : "failed"}, {"output", output}, {"visibility", visibility}};
}

// True if a spreadsheet would keep this cell as text. Spreadsheets take "=1+1" for a formula, "007" for a number,
// "may-1" for a date and "true" for a truth value.
bool stays_text(std::string text) {
  if (text.empty()) return true;
  for (char& c : text) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  const auto first = static_cast<unsigned char>(text.front());
  // Non-ASCII characters count as letters, except those whose first UTF-8 byte is 0xEF or higher. That range includes
  // full-width signs and digits.
  const bool letter = std::isalpha(first) != 0 || (first >= 0xC3 && first < 0xEF);
  if (!letter || text == "true" || text == "false") return false;
  const auto begins = [&text](const char* month) { return text.starts_with(month); };
  constexpr const char* kMonths[] = {"jan", "feb", "mar", "apr", "may", "jun",
                                     "jul", "aug", "sep", "oct", "nov", "dec"};
  return std::isdigit(static_cast<unsigned char>(text.back())) == 0 ||
         std::none_of(std::begin(kMonths), std::end(kMonths), begins);
}

std::string text_cell(const std::string& raw) {
  const std::string text = defused(raw);
  return fmt::format("\"{}{}\"", stays_text(text) ? "" : "'", replaced(text, "\"", "\"\""));
}

// Puts a message on one line. Compilers and interpreters surround their error with much else, so a line that names an
// error comes first, where it is not cut off.
std::string with_error_first(const std::string& message) {
  std::istringstream lines(message);
  for (std::string line; std::getline(lines, line);) {
    const auto is_in_line = [&line](const char* mark) { return line.find(mark) != std::string::npos; };
    constexpr const char* kMarks[] = {"error:", "Error:", "Error [", "Exception:", "panic:", "undefined reference"};
    if (std::ranges::none_of(kMarks, is_in_line)) continue;
    return singly_spaced(message.starts_with(line) ? message : line + " | " + message);
  }
  return singly_spaced(message);
}

}  // namespace

std::string points_of(const StepGrade& step) {
  return fmt::format("{}/{}", step.attempt.undecided ? "?" : std::to_string(step.earned()), step.points);
}

std::string remark_on(const Grade& grade) {
  if (grade.undecided() == 0) return grade.problem;
  return fmt::format("undecided points: {}{}{}", grade.undecided(), grade.problem.empty() ? "" : "; ", grade.problem);
}

std::string remark_on_copy(const Grade& grade) {
  if (grade.copy_of.empty()) return "";
  return fmt::format("{} has every statement of {}, apart from names, comments and literals", grade.name,
                     grade.copy_of);
}

std::string explanation_beside_story(const Attempt& attempt) {
  return singly_spaced(attempt.story).starts_with(singly_spaced(attempt.why)) ? "" : attempt.why;
}

std::string short_remark_on(const Grade& grade) {
  if (const std::string remark = remark_on(grade); !remark.empty()) return with_error_first(remark);
  if (grade.steps.empty() || std::ranges::any_of(grade.steps, [](const StepGrade& step) { return step.attempt.kept; }))
    return "";
  const Attempt& first = grade.steps.front().attempt;
  const bool has_both = first.schedule.empty() && !first.story.empty();
  return "step 1: " + with_error_first(has_both ? first.story + explanation_beside_story(first) : first.why);
}

Value to_value(const Grade& grade, const Exercise& exercise, const std::string& visibility) {
  Value value = Map{{"submission", grade.name}, {"score", grade.earned()}, {"max_score", exercise.points()}};
  if (!grade.student.empty()) value.set("student", grade.student);
  if (!grade.copy_of.empty()) value.set("copy_of", grade.copy_of);
  if (grade.undecided() > 0) value.set("undecided_points", grade.undecided());
  if (const std::string remark = remark_on(grade); !remark.empty()) value.set("output", remark);
  value.set("output_format", "text");  // otherwise Gradescope renders compiler output as HTML
  value.set("tests", tests_of(grade, visibility));
  return value;
}

Value to_autograder_results(const Grade& check, const Grade& grade, const Exercise& exercise,
                            const std::string& visibility, const std::vector<std::string>& warnings) {
  List tests;
  for (const StepGrade& step : check.steps) {
    if (step.attempt.undecided) {  // Gradescope has no status but "passed" and "failed"
      tests.push_back(
          Map{{"name", "Check, undecided: " + step.promise}, {"output", step.attempt.why}, {"visibility", "visible"}});
      continue;
    }
    tests.push_back(
        test_without_points("Check: " + step.promise, step.attempt.kept, output_of(step.attempt), "visible"));
  }
  for (Value& test : tests_of(grade, visibility)) tests.push_back(std::move(test));
  if (const std::string remark = remark_on(grade); !remark.empty())
    tests.push_back(test_without_points("All steps were run", false, remark, visibility));
  if (exercise.personal() && !grade.student.empty())
    tests.push_back(test_without_points("Assigned to", true, grade.student, "visible"));
  for (const std::string& warning : warnings) tests.push_back(test_without_points("Warning", true, warning, "hidden"));
  if (!grade.copy_of.empty())
    tests.push_back(test_without_points("Possible copy", false, remark_on_copy(grade), "hidden"));
  const std::string usual = fmt::format(
      "These checks are the same as in `harness lab check` and carry no points. The grade, out of {} points, comes "
      "from more runs with a different seed.{}",
      exercise.points(), check.prediction.empty() ? " prediction.txt has no answer yet." : "");
  return Map{{"score", grade.earned()},
             {"output", check.problem.empty() ? usual : check.problem},
             {"output_format", "text"},
             {"stdout_visibility", "hidden"},
             {"tests", std::move(tests)}};
}

std::string to_csv(const std::vector<Grade>& grades, const Exercise& exercise, uint64_t seed) {
  std::string csv = "submission,student,exercise,score,max_score,prediction";
  for (size_t step = 1; step <= exercise.steps.size(); ++step) csv += fmt::format(",step_{}", step);
  csv += ",seed,problem,copy_of\r\n";
  for (const Grade& grade : grades) {
    csv += fmt::format("{},{},{},{},{},{}", text_cell(grade.name), text_cell(grade.student), exercise.number,
                       grade.earned(), exercise.points(), grade.prediction.empty() ? 0 : 1);
    for (size_t step = 0; step < exercise.steps.size(); ++step) {
      const StepGrade graded = step < grade.steps.size() ? grade.steps[step] : StepGrade();
      csv += graded.attempt.undecided ? "," : fmt::format(",{}", graded.earned());
    }
    constexpr int kLongestProblem = 300;
    const std::string problem = clip(short_remark_on(grade), kLongestProblem);
    csv += fmt::format(",{},{},{}\r\n", seed, text_cell(problem), text_cell(grade.copy_of));
  }
  // Excel reads a file as UTF-8 only if it begins with a byte order mark.
  const bool ascii = std::all_of(csv.begin(), csv.end(), [](char c) { return static_cast<unsigned char>(c) < 0x80; });
  return ascii ? csv : "\xEF\xBB\xBF" + csv;
}

}  // namespace harness::lab
