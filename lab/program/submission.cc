#include "lab/program/submission.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <vector>

#include "harness/base/shell.h"
#include "lab/program/limited_run.h"

namespace harness::lab {

namespace fs = std::filesystem;

namespace {

bool is_archive(const fs::path& file) {
  const std::string name = file.filename().string();
  constexpr const char* kEndings[] = {".zip", ".tar", ".tgz", ".tar.gz", ".tar.bz2", ".tar.xz"};
  return !name.starts_with("._") &&  // such files hold metadata of macOS
         std::any_of(std::begin(kEndings), std::end(kEndings), [&](const char* end) { return name.ends_with(end); });
}

// The result is sorted, so that the same submission always gets the same messages.
std::vector<fs::path> files_in(const fs::path& folder, bool (*wanted)(const fs::path&)) {
  std::vector<fs::path> files;
  std::error_code error;
  fs::recursive_directory_iterator entry(folder, fs::directory_options::skip_permission_denied, error);
  for (; !error && entry != fs::recursive_directory_iterator(); entry.increment(error)) {
    if (std::error_code ignored; entry->is_regular_file(ignored) && wanted(*entry)) files.push_back(*entry);
  }
  std::sort(files.begin(), files.end());
  return files;
}

std::vector<fs::path> sources_in(const fs::path& folder) { return files_in(folder, is_source_file); }

std::optional<Work> work_of_lone_source(const fs::path& folder, const std::vector<Starter>& starters) {
  const std::vector<fs::path> sources = sources_in(folder);
  for (auto [name, work] : starters) {
    if (sources.size() != 1 || sources[0].extension() != name.extension()) continue;
    work.folder = sources[0].parent_path();
    std::error_code ignored;  // the build or the first step then misses the file
    fs::rename(sources[0], work.folder / name, ignored);
    return work;
  }
  return std::nullopt;
}

std::vector<fs::path> descriptions_in(const fs::path& folder) {
  return files_in(folder, [](const fs::path& file) { return file.filename() == Work::kFile; });
}

// Unpacks the archive into the folder that it is in. Returns an error, or "".
std::string unpack(const fs::path& archive) {
  const std::string file = shell_quoted(archive), to = shell_quoted(archive.parent_path());
  const std::string why = run_in_shell(archive.extension() == ".zip" ? fmt::format("unzip -qo {} -d {}", file, to)
                                                                     : fmt::format("tar -xf {} -C {}", file, to));
  return why.empty() ? "" : fmt::format("{} cannot be unpacked: {}", archive.filename().string(), why);
}

}  // namespace

std::vector<Starter> starters_of(const Exercise& exercise) {
  std::vector<Starter> starters;
  for (const std::string& language : exercise.languages()) {
    const fs::path folder = exercise.starters_folder() / language;
    Bundle sources = read_code(exercise, language, Code::kStarter).value_or(Bundle());
    std::erase_if(sources, [](const auto& file) { return !is_source_file(file.first); });
    auto work = read_work(folder);
    if (!work || sources.size() != 1) continue;
    work->exercise = exercise.number;  // a source has the number of its last stage
    starters.push_back({fs::path(sources.begin()->first).filename(), *work});
  }
  return starters;
}

std::expected<Work, std::string> open_submission(const fs::path& folder, int exercise,
                                                 const std::vector<Starter>& starters) {
  std::string why;  // the first problem found; reported only if no work is found
  std::vector<fs::path> descriptions = descriptions_in(folder);
  if (descriptions.empty()) {
    for (const fs::path& archive : files_in(folder, is_archive)) {
      if (std::string trouble = unpack(archive); why.empty()) why = std::move(trouble);
    }
    descriptions = descriptions_in(folder);
  }
  if (const auto lone = descriptions.empty() ? work_of_lone_source(folder, starters) : std::nullopt) return *lone;
  std::vector<Work> works;
  std::vector<std::string> places;
  for (const fs::path& description : descriptions) {
    auto work = read_work(description.parent_path());
    if (work && work->exercise == exercise) {
      if (description.parent_path() == folder) return work;  // prefer the top folder; nested ones are old copies
      places.push_back(description.parent_path().lexically_relative(folder));
      works.push_back(std::move(*work));
    } else if (why.empty()) {
      why = work ? fmt::format("the submission is for exercise {}, not {}", work->exercise, exercise) : work.error();
    }
  }
  if (works.size() == 1) return works.front();
  if (!works.empty())
    why = fmt::format("the submission contains several solutions ({}); submit only one", fmt::join(places, ", "));
  if (why.empty()) why = fmt::format("the submission contains no {}; submit the whole work folder", Work::kFile);
  return std::unexpected(why);
}

}  // namespace harness::lab
