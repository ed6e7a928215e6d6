#include "harness/cli/run_argument.h"

#include <fmt/format.h>

#include <filesystem>
#include <system_error>
#include <vector>

#include "harness/base/printable.h"
#include "harness/search/fuzz/search_file.h"
#include "harness/session/results/stored_run.h"

namespace harness {

namespace fs = std::filesystem;

namespace {

// The newest search with a finding if it is newer than the newest run, else store/latest. Returns "" if there is
// neither. Folders in store/ are named after the time when they were made.
std::string newest_in_store() {
  const fs::path store = "store";
  std::error_code ignored;
  const fs::path latest = fs::canonical(store / "latest", ignored);
  const bool has_run = fs::exists(store / "latest/history.jsonl", ignored);
  const std::vector<fs::path> searches = subfolders(store / kSearchesFolder);
  for (auto search = searches.rbegin(); search != searches.rend(); ++search) {
    if (has_run && search->filename() < latest.filename()) break;
    if (!findings_in(*search).empty()) return *search;
  }
  return latest.empty() ? "" : store / "latest";
}

// `fuzz merge` leaves findings, but no search.json.
bool is_search(const fs::path& folder) {
  std::error_code ignored;
  return fs::exists(folder / kSearchFileName, ignored) ||
         (fs::is_directory(folder, ignored) &&
          fs::canonical(folder, ignored).parent_path().filename() == kSearchesFolder && !findings_in(folder).empty());
}

}  // namespace

std::string why_no_name(const std::string& argument) { return argument.empty() ? "the path is empty" : ""; }

std::expected<std::string, std::string> run_meant_by(const std::string& argument) {
  std::string meant = argument.empty() ? newest_in_store() : argument;
  if (meant.empty())
    return std::unexpected(std::string("there is no run in store/ yet: name a run's folder or a file"));
  if (!is_search(meant)) return meant;
  const std::vector<fs::path> findings = findings_in(meant);
  if (findings.empty()) return std::unexpected(fmt::format("the search in {} saved no failing run", meant));
  const std::string which =
      findings.size() == 1 ? "the finding" : fmt::format("the first of {} findings", findings.size());
  fmt::print(stderr, "Using {} of the search: {}\n", which, on_one_line(findings.front().string()));
  return findings.front().string();
}

}  // namespace harness
