#include "harness/serve/runs.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <system_error>

#include "harness/base/system_calls.h"
#include "harness/serve/summaries.h"
#include "harness/session/results/stored_run.h"

namespace harness {

namespace fs = std::filesystem;
using checkers::List;
using checkers::Map;
using checkers::Value;

namespace {

constexpr size_t kMaxFiles = 500;

bool holds_searches(const std::string& folder) { return folder == kSearchesFolder || folder == "reconcile"; }

std::string time_of(const std::string& run) { return run.substr(run.find('/') + 1); }

}  // namespace

std::vector<std::string> Runs::list() const {
  std::vector<std::string> runs;
  for (const fs::path& kind : subfolders(store_)) {
    const std::string name = kind.filename();
    // Whatever is not a run has a link of its own. Of those, only searches are listed.
    if (std::error_code ignored; !holds_searches(name) && fs::is_symlink(store_ / ("latest-" + name), ignored))
      continue;
    for (const fs::path& run : subfolders(kind)) runs.push_back(name / run.filename());
  }
  std::sort(runs.begin(), runs.end(), [](const std::string& a, const std::string& b) {
    return std::pair(time_of(a), a) > std::pair(time_of(b), b);
  });
  return runs;
}

Value Runs::about(const std::string& run) {
  if (const auto known = ended_.find(run); known != ended_.end()) return known->second;
  const std::string folder = fs::path(run).parent_path();
  const bool is_search = holds_searches(folder);
  Value summary = !is_search                  ? summary_of_run(store_ / run)
                  : folder == kSearchesFolder ? summary_of_search(store_ / run)
                                              : summary_of_reconciliation(store_ / run);
  summary.set("run", run);
  // A search is read anew each time, because it is invalid before its findings are shrunk.
  if (!is_search && !summary["verdict"].is_null()) ended_[run] = summary;
  return summary;
}

Value Runs::details(const std::string& run) const {
  if (!holds(store_ / run)) return {};
  Value details = details_of_run(store_ / run);
  details.set("files", files(run));
  return details;
}

List Runs::files(const std::string& run) const {
  std::vector<std::pair<std::string, int64_t>> found;
  if (!holds(store_ / run)) return {};
  std::error_code error;
  for (const fs::path& folder : {fs::path(run), fs::path(run) / "nodes", fs::path(run) / "shrunk"}) {
    for (fs::directory_iterator entry(store_ / folder, error), end; !error && entry != end; entry.increment(error)) {
      if (entry->path().filename().string().starts_with('.')) continue;
      std::error_code gone;
      const auto size = entry->is_regular_file(gone) ? entry->file_size(gone) : 0;
      if (entry->is_regular_file(gone) && found.size() < kMaxFiles)
        found.emplace_back((folder / entry->path().filename()).lexically_relative(run), static_cast<int64_t>(size));
    }
  }
  std::sort(found.begin(), found.end());
  List files;
  for (const auto& [name, bytes] : found) files.emplace_back(Map{{"name", name}, {"bytes", bytes}});
  return files;
}

// True if the path is inside the folder of saved runs, after resolving all symbolic links.
bool Runs::holds(const fs::path& path) const {
  std::error_code error;
  const fs::path root = fs::canonical(store_, error);
  if (error) return false;
  const fs::path place = fs::canonical(path, error);
  return !error && std::mismatch(root.begin(), root.end(), place.begin(), place.end()).first == root.end();
}

std::expected<Runs::File, std::string> Runs::open(const std::string& name) const {
  const auto missing = [&name] {
    return std::unexpected(fmt::format("there is no file \"{}\" in the results folder", name));
  };
  const fs::path relative(name);
  const bool climbs = std::find(relative.begin(), relative.end(), "..") != relative.end();
  if (climbs || relative.is_absolute() || name.find('\0') != std::string::npos || !holds(store_ / relative))
    return missing();
  // Without O_NONBLOCK, opening a named pipe would block.
  const int fd = ::open((store_ / relative).c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK);
  if (fd < 0) return errno_error("cannot read " + name);
  struct stat status {};
  if (fstat(fd, &status) == 0 && S_ISREG(status.st_mode)) return File{fd, status.st_size};
  close(fd);
  return missing();
}

}  // namespace harness
