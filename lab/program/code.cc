#include "lab/program/code.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <regex>

#include "lab/program/includes.h"
#include "lab/program/stages.h"
#include "lab/program/work.h"

namespace harness::lab {

namespace fs = std::filesystem;

namespace {

// Takes only sources, headers and lab.toml: a program that was built in the folder would give the solution away.
std::expected<Bundle, std::string> files_at_stage(const fs::path& folder, int solved) {
  Bundle files;
  std::error_code ignored;  // lab.toml is then missing
  for (const fs::path& file : fs::directory_iterator(folder, ignored)) {
    const std::string name = file.filename();
    if (!is_source_file(file) && file.extension() != ".h" && name != Work::kFile) continue;
    if (auto added = add_file(files, name, file); !added) return std::unexpected(added.error());
    const auto text = stage_of(files[name], solved);
    if (!text) return std::unexpected(fmt::format("{}: {}", file.string(), text.error()));
    files[name] = *text;
  }
  if (!files.contains(Work::kFile)) return std::unexpected(fmt::format("{} has no {}", folder.string(), Work::kFile));
  if (const auto done = resolve_includes(files); !done)
    return std::unexpected(fmt::format("{}: {}", folder.string(), done.error()));
  return files;
}

std::expected<Bundle, std::string> derive(const Exercise& exercise, const std::string& language, Code code) {
  const fs::path folder = exercise.starters_folder() / language;
  auto starter = files_at_stage(folder, exercise.number - 1), solution = files_at_stage(folder, exercise.number);
  if (!starter || !solution) return starter ? solution : starter;
  if (*starter == *solution) {
    return std::unexpected(
        fmt::format("{} has no marker [{}], so the starter would be the solution", folder.string(), exercise.number));
  }
  Bundle& files = code == Code::kStarter ? *starter : *solution;
  files[Work::kFile] = std::regex_replace(files[Work::kFile], std::regex(R"(\bexercise\s*=\s*\d+)"),
                                          fmt::format("exercise = {}", exercise.number));
  return std::move(files);
}

std::expected<Bundle, std::string> all_files_in(const fs::path& folder) {
  Bundle files;
  std::error_code error;
  fs::recursive_directory_iterator entry(folder, fs::directory_options::follow_directory_symlink, error);
  for (; !error && entry != fs::recursive_directory_iterator(); entry.increment(error)) {
    if (std::error_code ignored; entry->is_directory(ignored)) continue;
    if (auto added = add_file(files, entry->path().lexically_relative(folder), *entry); !added)
      return std::unexpected(added.error());
  }
  if (error) return std::unexpected(fmt::format("{}: {}", folder.string(), error.message()));
  return files;
}

std::unexpected<std::string> no_starters(const Exercise& exercise) {
  return std::unexpected(fmt::format(
      "exercise {} has no starter: {} has no folder of a language{}", exercise.number,
      exercise.starters_folder().string(),
      exercise.derived() ? ". An export leaves out a starter that solves an exercise which may still be due" : ""));
}

}  // namespace

bool is_source_file(const fs::path& file) {
  constexpr std::string_view kExtensions[] = {".py", ".js", ".go", ".cc"};
  return !file.filename().native().starts_with('.') && std::ranges::count(kExtensions, file.extension().native()) > 0;
}

std::expected<Bundle, std::string> read_code(const Exercise& exercise, const std::string& language, Code code) {
  if (code == Code::kSolution && exercise.personal())
    return std::unexpected(
        fmt::format("--solution: in exercise {}, each student has a different task", exercise.number));
  const std::vector<std::string> languages = exercise.languages();
  if (languages.empty()) return no_starters(exercise);
  if (std::ranges::count(languages, language) == 0) {
    return std::unexpected(fmt::format("--language {}: exercise {} can be done in {}", language, exercise.number,
                                       fmt::join(languages, ", ")));
  }
  if (exercise.derived()) return derive(exercise, language, code);
  const fs::path from = exercise.folder / (code == Code::kStarter ? "start" : "solutions") / language;
  if (std::error_code ignored; code == Code::kSolution && !fs::exists(from, ignored)) {
    return std::unexpected(fmt::format("--solution: this lab has no solution of exercise {} in {}; exports have none",
                                       exercise.number, language));
  }
  return all_files_in(from);
}

std::expected<void, std::string> add_derived_starters(Bundle& bundle, const Exercise& exercise) {
  if (!exercise.derived()) return {};
  if (exercise.languages().empty()) return no_starters(exercise);
  for (const std::string& language : exercise.languages()) {
    const auto files = derive(exercise, language, Code::kStarter);
    if (!files) return std::unexpected(files.error());
    for (const auto& [name, text] : *files)
      bundle[fmt::format("lab/{}/start/{}/{}", exercise.name(), language, name)] = text;
  }
  return {};
}

std::expected<Bundle, std::string> read_checks(const Exercise& exercise) {
  Bundle checks;
  std::error_code missing;
  for (const auto& entry : fs::directory_iterator(exercise.folder / "checks", missing)) {
    if (!entry.is_regular_file(missing)) continue;
    if (auto added = add_file(checks, entry.path().filename(), entry); !added) return std::unexpected(added.error());
  }
  return checks;
}

std::expected<void, std::string> write_checks(const Bundle& checks, const fs::path& work) {
  if (checks.empty()) return {};
  const fs::path folder = work / ".checks";
  std::error_code error;
  fs::remove_all(folder, error);
  if (error) return std::unexpected(fmt::format("{} cannot be replaced: {}", folder.string(), error.message()));
  return write_folder(checks, folder);
}

}  // namespace harness::lab
