#include "lab/program/work.h"

#include <fmt/format.h>

#include <sstream>

#include "checkers/value.h"
#include "harness/report/terminal.h"
#include "harness/systems/program/toml_fields.h"
#include "lab/program/answers.h"
#include "lab/program/limited_run.h"
#include "lab/program/pages.h"

namespace harness::lab {

namespace fs = std::filesystem;

namespace {

std::string read(const toml::table& table, Work& work) {
  Fields fields(table, "");
  fields.number("exercise", 1, 99, work.exercise);
  fields.text("build", work.build);
  fields.text("program", work.program);
  fields.text("lab", work.lab);
  fields.text("student", work.student);
  int seed = 0;
  // The seed in lab.toml is only there for the student to read. Grading computes the seed from the student's name.
  fields.number("seed", 0, INT32_MAX, seed);
  return fields.error();
}

std::unexpected<std::string> failed(const fs::path& path, const std::error_code& error) {
  return std::unexpected(fmt::format("{}: {}", path.string(), error.message()));
}

// The text of prediction.txt: the question as comment lines, and room for an answer.
std::string question(const std::string& predict) {
  std::string text = "# ";
  for (const char c : wrap(predict, 0, Terminal::kTextColumns - 2)) text += c == '\n' ? "\n# " : std::string(1, c);
  return text + "\n# Write your answer below before you start. Any answer earns a point, right or wrong.\n";
}

}  // namespace

std::expected<Work, std::string> read_work(const fs::path& folder) {
  Work work;
  std::error_code ignored;
  work.folder = fs::canonical(folder, ignored);
  if (!fs::exists(folder / Work::kFile, ignored)) {
    return std::unexpected(fmt::format("{} contains no {}; harness lab start creates a folder that has one",
                                       folder.string(), Work::kFile));
  }
  const auto done = read_toml(folder / Work::kFile, [&work](const toml::table& table) { return read(table, work); });
  if (!done) return std::unexpected(done.error());
  return work;
}

std::expected<fs::path, std::string> start_work(const Exercise& exercise, Bundle code, const std::string& student,
                                                const fs::path& folder) {
  fs::path to = (folder / exercise.name()).lexically_normal();
  std::error_code error;
  if (fs::exists(to, error)) {
    return std::unexpected(
        fmt::format("{} already exists: continue there, or choose another folder with --to", to.string()));
  }
  Bundle files = std::move(code);
  if (auto added = add_instructions(files, exercise); !added) return std::unexpected(added.error());
  std::string& work = files[Work::kFile];
  work += fmt::format("lab = {}\nstudent = {}\n", checkers::to_json(exercise.folder.parent_path().string()),
                      checkers::to_json(student));
  if (exercise.kind == "answers" && exercise.schedule.empty()) work += fmt::format("seed = {}\n", seed_of(student));
  files[Work::kPrediction] = question(exercise.predict);
  if (!exercise.schedule.empty()) files[kPersonalSchedule] = schedule_for(exercise, student);
  if (fs::create_directories(to, error); error) return failed(to, error);
  if (const auto written = write_folder(files, to); !written) {
    fs::remove_all(to, error);
    return std::unexpected(written.error());
  }
  return to;
}

std::string read_answer(const fs::path& file) {
  std::istringstream in(text_of(file));
  std::string answer;
  for (std::string line; std::getline(in, line);) {
    const size_t begin = line.find_first_not_of(" \t\r");
    if (begin == std::string::npos || line[begin] == '#') continue;
    answer += (answer.empty() ? "" : " ") + line.substr(begin, line.find_last_not_of(" \t\r") + 1 - begin);
  }
  return answer;
}

}  // namespace harness::lab
