#include "harness/hosts/guard/file_guard.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/xattr.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <map>
#include <sstream>
#include <tuple>

#include "harness/base/printable.h"
#include "harness/hosts/guard/entries.h"

namespace harness {
namespace {

// An overlay marks a removed entry with the device 0:0.
bool is_whiteout(const struct stat& status) { return S_ISCHR(status.st_mode) && status.st_rdev == 0; }

// True for a folder of an upper layer that was created, or moved, in the place of another.
bool replaces_folder(const std::filesystem::path& upper) {
  return std::ranges::any_of(
      std::initializer_list<const char*>{"user.overlay.opaque", "trusted.overlay.opaque", "trusted.overlay.redirect"},
      [&upper](const char* mark) { return ::lgetxattr(upper.c_str(), mark, nullptr, 0) > 0; });
}

// What earlier runs of this process have left on the machine, with its status then. A search, or a check, makes many
// runs. These files belong to the store and not to the machine, so a later run may really change them.
std::map<std::filesystem::path, struct stat> kept_by_this_process;

// False once anybody else has touched the file.
bool was_kept_earlier(const std::filesystem::path& path) {
  const auto kept = kept_by_this_process.find(path);
  const auto now = kept == kept_by_this_process.end() ? std::nullopt : entry_status(path);
  if (!now) return false;
  const struct stat& then = kept->second;
  return now->st_dev == then.st_dev && now->st_ino == then.st_ino && now->st_size == then.st_size &&
         now->st_ctim.tv_sec == then.st_ctim.tv_sec && now->st_ctim.tv_nsec == then.st_ctim.tv_nsec;
}

// It descends through no symbolic link of the machine.
void copy_missing(const std::filesystem::path& upper, const std::filesystem::path& path, std::string& first_error) {
  const auto written = entry_status(upper);
  if (!written) return;
  if (was_kept_earlier(path) && entries_differ(upper, path)) ::unlink(path.c_str());
  if (is_whiteout(*written) || S_ISSOCK(written->st_mode)) return;
  const bool is_missing = !entry_status(path), copied = is_missing && copy_entry(upper, path);
  if (is_missing && !copied && errno != EEXIST && first_error.empty()) first_error = errno_text(path.native());
  const auto now = entry_status(path);
  if (!now) return;
  if (copied && !S_ISDIR(now->st_mode)) kept_by_this_process[path] = *now;
  if (!S_ISDIR(written->st_mode) || !S_ISDIR(now->st_mode)) return;
  const bool made_read_only = copied && (now->st_mode & S_IWUSR) == 0;
  if (made_read_only) ::chmod(path.c_str(), now->st_mode | S_IWUSR);
  for (const std::string& name : entry_names(upper)) copy_missing(upper / name, path / name, first_error);
  if (made_read_only) ::chmod(path.c_str(), now->st_mode);
}

}  // namespace

FileGuard FileGuard::unavailable(std::string why) {
  FileGuard guard;
  guard.why_unavailable_ = std::move(why);
  return guard;
}

FileGuard FileGuard::adopt(pid_t maker, const std::string& descriptors, const GuardPlan& plan) {
  std::vector<Fd> copies;
  std::istringstream numbers(descriptors);
  for (std::string number; numbers >> number;) {
    const std::string file = fmt::format("/proc/{}/fd/{}", maker, number);
    if (!copies.emplace_back(open_to_read(file.c_str()))) return unavailable(errno_text(file));
  }
  FileGuard guard;
  guard.view_ = {std::move(copies.at(0)), std::move(copies.at(1)), {}};
  for (size_t i = 2; i < copies.size(); i += 2)
    guard.view_.of_nodes.push_back({std::move(copies[i]), std::move(copies.at(i + 1))});
  guard.results_ = plan.results;
  guard.kept_ = plan.kept;
  ::clock_gettime(CLOCK_REALTIME, &guard.began_);
  return guard;
}

std::filesystem::path FileGuard::in_layers(const std::string& name) const {
  return fmt::format("/proc/self/fd/{}/{}", view_.layers.get(), name);
}

std::vector<FileGuard::Overlay> FileGuard::overlays() const {
  std::vector<Overlay> all;
  if (!view_.layers) return all;
  for (const std::string& number : entry_names(in_layers(kOverlays))) {
    const std::filesystem::path own = in_layers(kOverlays) / number;
    std::error_code unmounted;
    if (auto path = read_symlink(own / "path", unmounted); !unmounted) all.push_back({own / "upper", std::move(path)});
  }
  return all;
}

// Parallel runs of one store create the same files. That one of them was faster is no damage by the other.
bool FileGuard::is_new_on_machine(const std::filesystem::path& path) const {
  struct statx status {};
  return !is_within(path, results_) &&
         ::statx(AT_FDCWD, path.c_str(), AT_SYMLINK_NOFOLLOW, STATX_BTIME, &status) == 0 &&
         (status.stx_mask & STATX_BTIME) != 0 &&
         std::tuple<int64_t, int64_t>(status.stx_btime.tv_sec, status.stx_btime.tv_nsec) >
             std::tuple<int64_t, int64_t>(began_.tv_sec, began_.tv_nsec);
}

void FileGuard::find_protected(const Overlay& at, std::vector<ProtectedPath>& found) const {
  const auto written = entry_status(at.upper), existing = entry_status(at.path);
  if (!written || !existing || is_new_on_machine(at.path) || was_kept_earlier(at.path)) return;
  if (is_whiteout(*written) || replaces_folder(at.upper)) return found.push_back({at.path, true});
  const std::filesystem::path stand_in = in_layers(kStandIns + at.path.native());
  if (entries_differ(at.upper, entry_status(stand_in) ? stand_in : at.path)) found.push_back({at.path, false});
  if (!S_ISDIR(written->st_mode) || !S_ISDIR(existing->st_mode)) return;
  for (const std::string& name : entry_names(at.upper)) find_protected({at.upper / name, at.path / name}, found);
}

std::vector<ProtectedPath> FileGuard::protected_paths() const {
  std::vector<ProtectedPath> found;
  for (const Overlay& overlay : overlays()) find_protected(overlay, found);
  std::ranges::sort(found);
  return found;
}

void FileGuard::keep_new_files() const {
  std::string error;
  for (const Overlay& overlay : overlays()) {
    for (const std::filesystem::path& kept : kept_) {
      const bool is_part = is_within(kept, overlay.path) && kept != overlay.path;
      if (!is_part && !is_within(overlay.path, kept)) continue;
      const Overlay from = is_part ? Overlay{overlay.upper / kept.lexically_relative(overlay.path), kept} : overlay;
      // A folder that somebody else has removed meanwhile stays removed.
      if (entry_status(from.path)) copy_missing(from.upper, from.path, error);
    }
  }
  if (!error.empty()) std::fprintf(stderr, "cannot track a file that a node created: %s\n", on_one_line(error).c_str());
}

}  // namespace harness
