#include "lab/program/copies.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <fstream>
#include <iterator>
#include <sstream>

#include "lab/program/code.h"
#include "lab/program/limited_run.h"

namespace harness::lab {

namespace fs = std::filesystem;

namespace {

// For each original it has a line with the name, and a line with the fingerprint.
constexpr const char* kOriginalsFile = "fingerprints.txt";

bool is_own_code(const fs::path& file) {
  return is_source_file(file) || (file.extension() == ".h" && file.filename() != kPartHeader);
}

// Empty if the lab does not have this code.
Fingerprint fingerprint_of_code(const Exercise& exercise, const std::string& language, Code code) {
  Fingerprint fingerprint;
  for (const auto& [name, text] : read_code(exercise, language, code).value_or(Bundle())) {
    if (is_own_code(name)) add_statements(fingerprint, name, text);
  }
  return fingerprint;
}

std::vector<Original> read_originals(std::istream& file) {
  std::vector<Original> originals;
  for (std::string name, line; std::getline(file, name) && std::getline(file, line);) {
    std::istringstream hashes(line);
    originals.push_back({name, Fingerprint(std::istream_iterator<int64_t>(hashes), {})});
  }
  return originals;
}

}  // namespace

std::vector<Original> originals_of(const Exercise& exercise) {
  if (std::ifstream stored(exercise.folder / kOriginalsFile); stored) return read_originals(stored);
  std::vector<Exercise> later = read_exercises(exercise.folder.parent_path()).value_or(std::vector<Exercise>());
  std::erase_if(later, [&exercise](const Exercise& each) { return !each.builds_on(exercise); });
  const Exercise& last = later.empty() ? exercise : later.back();
  std::vector<Original> originals;
  for (const std::string& language : last.languages()) {
    const Fingerprint starter = fingerprint_of_code(exercise, language, Code::kStarter);
    const auto add = [&](const Exercise& of, Code code) {
      Original original{
          fmt::format("the {} of exercise {}", code == Code::kStarter ? "starter" : "reference solution", of.number),
          fingerprint_of_code(of, language, code)};
      if (!std::ranges::includes(starter, original.fingerprint)) originals.push_back(std::move(original));
    };
    for (const Exercise& each : later) add(each, Code::kStarter);
    add(last, Code::kSolution);  // the other solutions are those starters
  }
  return originals;
}

void add_originals(Bundle& bundle, const Exercise& exercise) {
  std::string& text = bundle[fs::path("lab") / exercise.name() / kOriginalsFile];
  text.clear();
  for (const auto& [name, fingerprint] : originals_of(exercise))
    text += fmt::format("{}\n{}\n", name, fmt::join(fingerprint, " "));
}

Fingerprint fingerprint_of(const Work& work) {
  Fingerprint fingerprint;
  std::error_code error;
  fs::recursive_directory_iterator entry(work.folder, fs::directory_options::skip_permission_denied, error);
  for (; !error && entry != fs::recursive_directory_iterator(); entry.increment(error)) {
    if (entry->path().filename().native().starts_with('.')) {
      entry.disable_recursion_pending();
    } else if (is_own_code(*entry)) {
      add_statements(fingerprint, *entry, text_of(*entry));
    }
  }
  // A script runs under any name, also a hidden one.
  const fs::path program = fs::path(work.program).lexically_normal();
  const bool is_hidden =
      std::ranges::any_of(program, [](const fs::path& part) { return part.native().starts_with('.'); });
  if (const std::string script = text_of(work.folder / program);
      script.starts_with("#!") && (is_hidden || !is_own_code(program))) {
    for (const char* name : {"script.py", "script.js"}) add_statements(fingerprint, name, script);
  }
  return fingerprint;
}

std::string copied_original(const Fingerprint& submission, const std::vector<Original>& originals) {
  Original longest;
  for (const Original& each : originals) {
    if (each.fingerprint.size() > longest.fingerprint.size() && std::ranges::includes(submission, each.fingerprint))
      longest = each;
  }
  return longest.name;
}

}  // namespace harness::lab
