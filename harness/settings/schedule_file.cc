#include "harness/settings/schedule_file.h"

#include <fmt/format.h>

#include <algorithm>
#include <sstream>
#include <system_error>

#include "checkers/formats/syntax/text_input.h"
#include "harness/base/read_file.h"
#include "harness/base/shell.h"
#include "harness/settings/run_flags.h"

namespace harness {

namespace {

// True if `word` is NAME=VALUE with the name of a flag, or a switch such as "strict".
bool is_setting(const std::string& word) {
  const size_t equals = word.find('=');
  return std::any_of(run_flags().begin(), run_flags().end(), [&](const RunFlag& flag) {
    return flag.name == word.substr(0, equals) && (equals != std::string::npos || flag.argument.empty());
  });
}

// Returns the header of a schedule: the first comment that consists only of settings. If there is none, returns the
// first comment that looks like a mistyped header, so that the mistake is reported. Such a comment begins with
// NAME=VALUE, or assigns a value to a known flag.
std::string find_header(const std::string& text) {
  std::string doubtful;
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);) {
    if (line.find('#') == std::string::npos) continue;
    std::string comment = nemesis::parse_schedule(line).value_or(nemesis::Schedule{}).header;
    const std::vector<std::string> words = words_of(comment);
    if (words.empty()) continue;
    if (std::all_of(words.begin(), words.end(), is_setting)) return comment;
    const auto sets_a_value = [&words](const std::string& word) {
      return word.find('=') != std::string::npos && (is_setting(word) || word == words.front());
    };
    if (doubtful.empty() && std::any_of(words.begin(), words.end(), sets_a_value)) doubtful = comment;
  }
  return doubtful;
}

}  // namespace

std::filesystem::path schedule_file(const std::filesystem::path& path) {
  std::error_code ignored;
  return std::filesystem::is_directory(path, ignored) ? path / "schedule.txt" : path;
}

std::expected<nemesis::Schedule, std::string> read_schedule(const std::filesystem::path& path) {
  const std::string file = schedule_file(path).string();
  const auto text = read_file(file);
  if (!text) return std::unexpected(text.error());
  auto schedule = nemesis::parse_schedule(*text);
  if (!schedule) return std::unexpected(fmt::format("{}: {}", file, schedule.error()));
  schedule->header = find_header(checkers::as_utf8(*text).value());
  if (schedule->header.empty() && schedule->faults.empty() && schedule->operations.empty()) {
    return std::unexpected(fmt::format("{} does not contain a schedule", file));
  }
  return schedule;
}

}  // namespace harness
