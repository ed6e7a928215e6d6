#include "harness/cli/run_argument.h"

#include <fmt/format.h>

#include <filesystem>

#include "harness/base/printable.h"
#include "harness/report/story/subject.h"
#include "harness/search/fuzz/search_file.h"

namespace harness {

namespace fs = std::filesystem;

namespace {

constexpr const char* kLatestRun = "store/latest";
constexpr const char* kLatestSearch = "store/latest-fuzz";

// Folders in a store are named after the time when they were made. Returns "" if there is no such folder.
std::string time_of(const fs::path& link) {
  std::error_code ignored;
  return fs::canonical(link, ignored).filename();
}

}  // namespace

std::string why_no_name(const std::string& argument) { return argument.empty() ? "the name is empty" : ""; }

tl::expected<std::string, std::string> run_meant_by(const std::string& argument) {
  std::string meant = argument;
  if (meant.empty()) {
    if (time_of(kLatestRun).empty())
      return tl::unexpected(std::string("there is no run in store/ yet: name a run's folder or a file"));
    const bool found_since = time_of(kLatestSearch) > time_of(kLatestRun) && !findings_in(kLatestSearch).empty();
    meant = found_since ? kLatestSearch : kLatestRun;
  }
  if (std::error_code ignored; !fs::exists(fs::path(meant) / kSearchFileName, ignored)) return meant;
  const std::vector<fs::path> findings = findings_in(meant);
  if (findings.empty()) return tl::unexpected(fmt::format("{} is a search that has kept no failing run", meant));
  const std::string which =
      findings.size() == 1 ? "the finding" : fmt::format("the first of {} findings", findings.size());
  fmt::print(stderr, "Taking {} of the search: {}\n", which, on_one_line(findings.front().string()));
  return findings.front().string();
}

}  // namespace harness
