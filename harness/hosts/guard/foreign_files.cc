#include "harness/hosts/guard/foreign_files.h"

#include <unistd.h>

#include <deque>
#include <set>
#include <string>

#include "harness/hosts/guard/entries.h"
#include "harness/hosts/guard/mounts.h"

namespace harness {
namespace {

constexpr int kMaxEntriesPerSearch = 2'000;
constexpr int kSearchedLevels = 3;  // enough for /var/lib/NAME

bool is_foreign(const struct stat& status) { return status.st_uid != ::geteuid() || status.st_gid != ::getegid(); }

// Searches breadth first. Below `levels` it goes on only through foreign folders that this user may write.
void search_foreign(const std::filesystem::path& start, int levels, const std::set<std::filesystem::path>& skipped,
                    std::vector<std::filesystem::path>& found) {
  struct Folder {
    std::filesystem::path path;
    int level;
    bool writable;
  };
  int entries = 0;
  for (std::deque<Folder> queue = {{start, 1, ::access(start.c_str(), W_OK) == 0}}; !queue.empty(); queue.pop_front()) {
    const Folder& folder = queue.front();
    for (const std::string& name : entry_names(folder.path, !folder.writable)) {
      if (++entries > kMaxEntriesPerSearch) return;
      const std::filesystem::path path = folder.path / name;
      const auto status = skipped.contains(path) ? std::nullopt : entry_status(path);
      if (!status || S_ISLNK(status->st_mode)) continue;
      const bool foreign = is_foreign(*status), writable = ::access(path.c_str(), W_OK) == 0;
      if (writable) found.push_back(foreign ? path : folder.path);
      if (S_ISDIR(status->st_mode) && foreign && (writable || folder.level < levels))
        queue.push_back({path, folder.level + 1, writable});
    }
  }
}

}  // namespace

std::vector<std::filesystem::path> find_writable_among_foreign(const GuardScope& scope) {
  std::set<std::filesystem::path> skipped = {"/dev", "/etc", "/proc", "/sys", "/usr"};
  for (const auto& [point, mount] : read_mounts()) {
    if (mount.type == "autofs" || scope.is_silent(point)) skipped.insert(point);  // listing the former would mount it
  }
  std::vector<std::filesystem::path> found = scope.used;
  for (const std::filesystem::path& folder : scope.used) search_foreign(folder, 1, skipped, found);
  search_foreign("/", kSearchedLevels, skipped, found);
  return found;
}

}  // namespace harness
