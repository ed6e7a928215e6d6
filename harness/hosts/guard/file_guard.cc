#include "harness/hosts/guard/file_guard.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sched.h>
#include <sys/socket.h>
#include <sys/xattr.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <climits>
#include <cstdio>
#include <sstream>
#include <tuple>

#include "harness/base/printable.h"
#include "harness/base/privileges.h"
#include "harness/base/write_rules.h"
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

// Python renews these by itself whenever a source has changed. They are neither reported nor saved.
bool is_python_cache(const std::filesystem::path& path) {
  return path.filename() == "__pycache__" ||
         (path.extension() == ".pyc" && path.filename().native().find(".cpython-") != std::string::npos);
}

// Copies an upper layer, except sockets. It descends through no symbolic link. Folders stay writable.
void copy_layer(const std::filesystem::path& upper, const std::filesystem::path& path, std::string& first_error) {
  const auto written = entry_status(upper);
  if (!written || is_python_cache(path) || is_whiteout(*written) || S_ISSOCK(written->st_mode)) return;
  if (!entry_status(path) && !copy_entry(upper, path) && first_error.empty()) first_error = errno_text(path.native());
  if (const auto now = entry_status(path); !S_ISDIR(written->st_mode) || !now || !S_ISDIR(now->st_mode)) return;
  ::chmod(path.c_str(), written->st_mode | S_IRWXU);
  for (const std::string& name : entry_names(upper)) copy_layer(upper / name, path / name, first_error);
}

// Runs in a copy of the harness. It tells the harness when it has a user namespace, and waits for its ids.
std::expected<View, std::string> make_own_view(const GuardScope& scope, int harness) {
  const uid_t user = ::geteuid();
  const gid_t group = ::getegid();
  if (::unshare(CLONE_NEWNS) != 0) {
    if (::unshare(CLONE_NEWUSER | CLONE_NEWNS) != 0) return std::unexpected(why_no_namespaces(errno));
    send_parcel(harness, "u");
    receive_parcel(harness, 1);
    if (!keep_own_ids(user, group)) return errno_error("using a user namespace");
  }
  return View::create(scope, {});
}

struct WrittenSearch {
  GuardScope::Paths skipped;
  timespec since = {};
  WrittenFiles found = {};

  void add(const std::filesystem::path& entry, const std::filesystem::path& path) {
    if (is_python_cache(path) || std::ranges::count(skipped, path) > 0) return;
    const auto status = entry_status(entry);
    if (!status) return;
    const bool is_new =
        std::tie(status->st_ctim.tv_sec, status->st_ctim.tv_nsec) > std::tie(since.tv_sec, since.tv_nsec);
    if (S_ISREG(status->st_mode) && status->st_size > 0 && is_new) found.emplace(path, entry);
    if (!S_ISDIR(status->st_mode)) return;
    for (const std::string& name : entry_names(entry)) add(entry / name, path / name);
  }
};

}  // namespace

std::string first_paths(const std::vector<std::string>& paths) {
  constexpr size_t kMaxShown = 10;
  std::vector<std::string> names;
  for (size_t i = 0; i < std::min(paths.size(), kMaxShown); ++i) names.push_back(on_one_line(paths[i]));
  const std::string more = paths.size() > kMaxShown ? fmt::format(" and {} more", paths.size() - kMaxShown) : "";
  return fmt::format("{}{}", fmt::join(names, ", "), more);
}

std::string refusal_to_start(const std::string& why) {
  return fmt::format(
      "the program was not started, because nothing here can keep it from changing your files ({}). To run it with "
      "all your permissions, set {}=/",
      why, kMayChangeVariable);
}

FileGuard::Made FileGuard::create(const std::optional<GuardScope>& scope) {
  if (!scope) return FileGuard();
  auto ends = open_socket_pair(SOCK_SEQPACKET);
  if (!ends) return std::unexpected(ends.error());
  const auto make = [&] {
    const auto view = make_own_view(*scope, ends->theirs.get());
    send_parcel(ends->theirs.get(), view ? "+" + view->descriptors() : "-" + view.error());
    receive_parcel(ends->theirs.get(), 1);  // it is killed when its descriptors have been opened
    return 0;
  };
  auto maker = Subprocess::start_copy(make, {});
  if (!maker) return std::unexpected(maker.error());
  ends->theirs.close();
  const pid_t id = maker->started().value_or(0);
  std::string told = receive_parcel(ends->ours.get(), PATH_MAX).text;
  Fd user_namespace;
  if (told == "u") {
    user_namespace = open_to_read(fmt::format("/proc/{}/ns/user", id).c_str());
    share_all_ids(id);
    send_parcel(ends->ours.get(), "u");
    told = receive_parcel(ends->ours.get(), PATH_MAX).text;
  }
  if (told.empty()) told = "-the process that makes the overlays has ended";
  Made guard = told[0] == '+' ? adopt(id, told.substr(1), *scope) : std::unexpected(told.substr(1));
  if (!guard) return read_only(*scope, {}, guard.error());
  guard->user_namespace_ = std::move(user_namespace);
  return guard;
}

FileGuard::Made FileGuard::read_only(const GuardScope& scope, const GuardScope::Paths& data,
                                     const std::string& why_no_view) {
  // A program that Landlock restricts cannot mount its image.
  if (!scope.images.empty()) return std::unexpected(refusal_to_start(why_no_view));
  FileGuard guard;
  guard.temporary_ = std::make_unique<Scratch>("tmp");
  ::chmod(guard.temporary_->path().c_str(), 01777);  // a program may become another user
  GuardScope::Paths writable = scope.may_change;
  writable.insert(writable.end(), data.begin(), data.end());
  writable.push_back(guard.temporary_->path());
  auto rules = make_write_rules(writable, !data.empty());
  if (!rules) return std::unexpected(refusal_to_start(why_no_view + "; " + rules.error()));
  guard.write_rules_ = std::move(*rules);
  guard.why_read_only_ = why_no_view;
  return guard;
}

Enclosure FileGuard::enclosure() const {
  return {.user_namespace = user_namespace_.get(),
          .mount_namespace = view_.of_clients.get(),
          .write_rules = write_rules_.get(),
          .temporary_folder = temporary_ ? absolute(temporary_->path()) : ""};
}

FileGuard::Made FileGuard::adopt(pid_t maker, const std::string& descriptors, const GuardScope& scope) {
  std::vector<Fd> copies;
  std::istringstream numbers(descriptors);
  for (std::string number; numbers >> number;) {
    const std::string file = fmt::format("/proc/{}/fd/{}", maker, number);
    if (!copies.emplace_back(open_to_read(file.c_str()))) return errno_error(file);
  }
  FileGuard guard;
  guard.view_ = {std::move(copies.at(0)), std::move(copies.at(1)), {}};
  for (size_t i = 2; i < copies.size(); i += 2)
    guard.view_.of_nodes.push_back({std::move(copies[i]), std::move(copies.at(i + 1))});
  guard.scope_ = scope;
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
    const std::filesystem::path upper = own / "upper", path = read_symlink(own / "path", unmounted);
    // The others are not looked at again, since their server may have stopped answering.
    if (!unmounted && (!entry_names(upper).empty() || entries_differ(upper, in_layers(kStandIns + path.native()))))
      all.push_back({upper, path});
  }
  std::ranges::sort(all, {}, &Overlay::path);
  return all;
}

void FileGuard::find_changes(const Overlay& at, std::vector<ProtectedPath>& found,
                             std::vector<std::string>& created) const {
  const auto written = entry_status(at.upper), existing = entry_status(at.path);
  if (!written || is_python_cache(at.path)) return;
  if (!existing) {
    if (!is_whiteout(*written) && !S_ISSOCK(written->st_mode)) created.push_back(at.path);
    return;
  }
  if (is_whiteout(*written) || replaces_folder(at.upper)) return found.push_back({at.path, true});
  const std::filesystem::path stand_in = in_layers(kStandIns + at.path.native());
  // An overlay copies a file into its upper layer as soon as it is opened for writing. SQLite, for one, then leaves the
  // file as it is, and puts its changes into a new file beside it.
  if (S_ISREG(written->st_mode) || entries_differ(at.upper, entry_status(stand_in) ? stand_in : at.path))
    found.push_back({at.path, false});
  if (!S_ISDIR(written->st_mode) || !S_ISDIR(existing->st_mode)) return;
  for (const std::string& name : entry_names(at.upper)) find_changes({at.upper / name, at.path / name}, found, created);
}

std::vector<ProtectedPath> FileGuard::protected_paths() const {
  std::vector<ProtectedPath> found;
  std::vector<std::string> created;
  for (const Overlay& overlay : overlays()) find_changes(overlay, found, created);
  std::ranges::sort(found);
  return found;
}

std::vector<std::string> FileGuard::written_paths() const {
  std::vector<ProtectedPath> found;
  std::vector<std::string> paths;
  for (const Overlay& overlay : overlays()) find_changes(overlay, found, paths);
  for (const ProtectedPath& each : found) paths.push_back(each.path);
  std::ranges::sort(paths);
  return paths;
}

WrittenFiles FileGuard::written_files(const GuardScope::Paths& skipped) const {
  WrittenSearch search{skipped};
  search.skipped.insert(search.skipped.end(), scope_.silent.begin(), scope_.silent.end());
  for (const Overlay& overlay : overlays()) search.add(overlay.upper, overlay.path);
  search.since = began_;
  for (const std::filesystem::path& path : scope_.may_change) search.add(path, path);
  return std::move(search.found);
}

bool FileGuard::nodes_see(const std::filesystem::path& path) const {
  if (view_.of_nodes.empty()) return entry_status(path).has_value();
  const std::filesystem::path above = fmt::format("/proc/self/fd/{}", view_.of_nodes.front().above.get());
  std::error_code ignored;
  return entry_status(above / path.lexically_relative(read_symlink(above, ignored))).has_value();
}

const std::filesystem::path& FileGuard::saved_in() const {
  if (saved_in_) return *saved_in_;
  const std::filesystem::path folder = scope_.run_folder ? scope_.run_folder() : "";
  return saved_in_.emplace(folder.empty() ? folder : folder / "outside-data");
}

void FileGuard::close() const {
  if (std::exchange(closed_, true) || !has_view()) return;
  const bool is_announced = saved_in_.has_value();
  const std::vector<std::string> written = written_paths();
  if ((written.empty() && !is_announced) || saved_in().empty()) return;
  std::error_code ignored;          // a folder that is missing makes the copy fail
  remove_all(saved_in(), ignored);  // a finding is replayed in the same folder
  create_directory(saved_in(), ignored);
  std::string error;
  for (const Overlay& overlay : overlays()) {
    const std::filesystem::path to = saved_in() / overlay.path.relative_path();
    create_directories(to.parent_path(), ignored);
    copy_layer(overlay.upper, to, error);
  }
  if (!error.empty()) fmt::print(stderr, "cannot save a file that the store wrote: {}\n", on_one_line(error));
  if (is_announced) return;
  fmt::print(stderr, "the store wrote {}; that is saved in {}, and the machine's files are unchanged\n",
             first_paths(written), on_one_line(saved_in().native()));
}

}  // namespace harness
